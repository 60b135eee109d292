using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Serializes values with the <see cref="MinimalJsonEncoder"/>, unless their options have an encoder. Each
/// thread reuses one writer, as the serializer itself does.</summary>
/// <remarks>Setting the encoder in a copy of the options would discard the application's own metadata, and the code
/// that was generated for it.</remarks>
internal sealed class JsonOutput : IBufferWriter<byte>, IDisposable
{
    private const int DefaultMaxDepth = 64;

    [ThreadStatic]
    private static JsonOutput? t_idle;

    private readonly byte[] _small = new byte[4096];
    private Utf8JsonWriter? _writer;
    private byte[] _buffer;
    private int _length;

    private JsonOutput() => _buffer = _small;

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _length);

    /// <summary>Serializes a value. Its bytes are valid until the result is disposed.</summary>
    public static JsonOutput Write<T>(T value, JsonTypeInfo type)
    {
        // The thread's instance is taken away, because a converter or a getter may send another value.
        JsonOutput output = t_idle ?? new JsonOutput();
        t_idle = null;
        Utf8JsonWriter writer = output.FindWriter(type.Options);
        if (type is JsonTypeInfo<T> typed)
        {
            JsonSerializer.Serialize(writer, value, typed);
        }
        else
        {
            JsonSerializer.Serialize(writer, value, type);
        }

        return output;
    }

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_buffer.Length - _length < Math.Max(1, sizeHint))
        {
            byte[] larger = ArrayPool<byte>.Shared.Rent(checked(_length + Math.Max(_length, sizeHint)));
            Written.CopyTo(larger);
            Replace(larger);
        }

        return _buffer.AsMemory(_length);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Dispose()
    {
        _writer!.Reset();
        Replace(_small);
        _length = 0;
        t_idle = this;
    }

    private Utf8JsonWriter FindWriter(JsonSerializerOptions options)
    {
        JavaScriptEncoder encoder = options.Encoder ?? MinimalJsonEncoder.Instance;
        int depth = options.MaxDepth == 0 ? DefaultMaxDepth : options.MaxDepth;
        if (_writer?.Options is { Indented: false } own && !options.WriteIndented
            && own.Encoder == encoder && own.MaxDepth == depth)
        {
            return _writer;
        }

        return _writer = new Utf8JsonWriter(this, new JsonWriterOptions
        {
            Encoder = encoder,
            Indented = options.WriteIndented,
            IndentCharacter = options.IndentCharacter,
            IndentSize = options.IndentSize,
            NewLine = options.NewLine,
            MaxDepth = depth,
            SkipValidation = true,
        });
    }

    private void Replace(byte[] buffer)
    {
        if (_buffer != _small)
        {
            // The whole process shares the pool, and the value may be a secret.
            _buffer.AsSpan(0, _length).Clear();
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        _buffer = buffer;
    }
}
