using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace NodeGroups;

/// <summary>The base class of payload formats that write a value as one line of name-value pairs
/// (<see cref="Fields"/>).</summary>
/// <remarks>Messages that are needed at startup use these formats, so that a child process need not load the JSON
/// serializer.</remarks>
/// <typeparam name="T">The type of the values. It must be a class, so that all formats share compiled code.</typeparam>
internal abstract class LineFormat<T> : ValueFormat<T>
    where T : class
{
    public string ToLine(T value)
    {
        Fields fields = new();
        Write(fields, value);
        return fields.ToString();
    }

    /// <summary>Returns the value of a line, or null if it is not valid.</summary>
    public T? FromLine(string line)
    {
        try
        {
            return Read(Fields.Parse(line));
        }
        catch (Exception exception) when (exception is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }

    public sealed override byte[] Write(T value) => Encoding.UTF8.GetBytes(ToLine(value));

    public sealed override bool TryRead(ReadOnlyMemory<byte> payload, [MaybeNull] out T value)
    {
        value = FromLine(Utf8Text.Read(payload.Span));
        return value is not null;
    }

    protected abstract void Write(Fields fields, T value);

    /// <summary>Reads the value. May throw <see cref="FormatException"/>, <see cref="OverflowException"/> or
    /// <see cref="ArgumentException"/> if fields are missing or wrong.</summary>
    protected abstract T Read(Fields fields);
}
