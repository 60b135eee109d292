using System.Buffers.Binary;

namespace NodeGroups.Caching;

/// <summary>Converts between HybridCache keys or tags and invalidations. It uses raw UTF-16 code units, because an
/// encoding would change an unpaired surrogate, which HybridCache accepts.</summary>
internal static class TextNotices
{
    public static Notice Create(NoticeKind kind, string text)
    {
        byte[] content = new byte[text.Length * sizeof(char)];
        for (int i = 0; i < text.Length; i++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(content.AsSpan(i * sizeof(char)), text[i]);
        }

        return new Notice(kind, content);
    }

    /// <returns>The key or tag; null if the invalidation has neither.</returns>
    public static string? Read(Notice notice) =>
        notice.Kind is not (NoticeKind.Key or NoticeKind.Tag) || notice.Content.Length % sizeof(char) != 0
            ? null
            : string.Create(notice.Content.Length / sizeof(char), notice.Content, static (text, content) =>
            {
                for (int i = 0; i < text.Length; i++)
                {
                    text[i] = (char)BinaryPrimitives.ReadUInt16LittleEndian(content.Span[(i * sizeof(char))..]);
                }
            });
}
