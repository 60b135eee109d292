namespace NodeGroups.Fuzzing;

/// <summary>Code of the library that reads bytes from peers, children or files.</summary>
/// <param name="Name">The name, for <c>--decoder</c>.</param>
/// <param name="Samples">Real inputs, made by the library's own encoders.</param>
/// <param name="Open">Prepares to read an input, as a connection does before the first byte. Returns the code that
/// reads it as the library does, and returns whether it is valid.</param>
internal sealed record Decoder(string Name, IReadOnlyList<byte[]> Samples, Func<byte[], Func<bool>> Open)
{
    /// <summary>Creates a decoder that needs no preparation.</summary>
    public Decoder(string name, IReadOnlyList<byte[]> samples, Func<byte[], bool> read)
        : this(name, samples, bytes => () => read(bytes))
    {
    }

    /// <summary>Gets the exceptions that the callers of the decoder handle.</summary>
    public IReadOnlyList<Type> Handled { get; init; } = [];

    /// <summary>Gets the code that corrects lengths and checksums of a damaged input, so that more than the first check
    /// is tested; null if there are none.</summary>
    public Action<byte[]>? Seal { get; init; }

    /// <summary>Gets the type of the value; null if the decoder has no format of its own.</summary>
    public Type? Value { get; init; }

    /// <summary>Gets how many bytes each byte of an input may allocate. Inputs of the node's own user have no
    /// bound.</summary>
    public Func<byte[], int> Factor { get; init; } = static _ => 4;

    public override string ToString() => Name;
}
