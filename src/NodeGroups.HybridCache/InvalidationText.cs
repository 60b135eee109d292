using System.Buffers.Binary;

namespace NodeGroups.Caching;

/// <summary>Converts between HybridCache keys or tags and invalidations. It uses raw UTF-16 code units, because an
/// encoding would change an unpaired surrogate, which HybridCache accepts.</summary>
internal static class InvalidationText
{
    public static Invalidation Create(InvalidationKind kind, string text)
    {
        byte[] content = new byte[text.Length * sizeof(char)];
        for (int i = 0; i < text.Length; i++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(content.AsSpan(i * sizeof(char)), text[i]);
        }

        return new Invalidation(kind, content);
    }

    /// <returns>The key or tag; null if the invalidation has neither.</returns>
    public static string? Read(Invalidation invalidation) =>
        invalidation.Kind is not (InvalidationKind.Key or InvalidationKind.Tag)
        || invalidation.Content.Length % sizeof(char) != 0
            ? null
            : string.Create(invalidation.Content.Length / sizeof(char), invalidation.Content, static (text, content) =>
            {
                for (int i = 0; i < text.Length; i++)
                {
                    text[i] = (char)BinaryPrimitives.ReadUInt16LittleEndian(content.Span[(i * sizeof(char))..]);
                }
            });
}
