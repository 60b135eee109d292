using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace NodeGroups.Routing;

/// <summary>Writes and reads the parts that the heads of requests and responses share.</summary>
internal static class HeadFormat
{
    private const int UsualBytes = 512;

    public static BinaryWriter CreateWriter() => new(new MemoryStream(UsualBytes));

    public static BinaryReader CreateReader(byte[] head) => new(new MemoryStream(head));

    public static ArraySegment<byte> GetWritten(this BinaryWriter writer) =>
        new(((MemoryStream)writer.BaseStream).GetBuffer(), 0, (int)writer.BaseStream.Length);

    public static void Write(this BinaryWriter writer, NodeId id)
    {
        writer.Write(id.High);
        writer.Write(id.Low);
    }

    public static NodeId ReadNodeId(this BinaryReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());

    /// <summary>Writes the name and the values of each header, and then an empty name.</summary>
    public static void WriteHeaders(this BinaryWriter writer, IEnumerable<KeyValuePair<string, StringValues>> headers)
    {
        foreach ((string name, StringValues values) in headers)
        {
            writer.Write(name);
            writer.Write7BitEncodedInt(values.Count);
            foreach (string? value in values)
            {
                writer.Write(value ?? "");
            }
        }

        writer.Write("");
    }

    public static void ReadHeaders(this BinaryReader reader, IHeaderDictionary headers)
    {
        while (reader.ReadString() is { Length: > 0 } name)
        {
            string[] values = new string[reader.Read7BitEncodedInt()];
            for (int i = 0; i < values.Length; i++)
            {
                values[i] = reader.ReadString();
            }

            headers[name] = values;
        }
    }

    /// <summary>Reads a string that is written as an empty string if it is missing.</summary>
    public static string? ReadOptional(this BinaryReader reader) => reader.ReadString() is { Length: > 0 } text ? text : null;
}
