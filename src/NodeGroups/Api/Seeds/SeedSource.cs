namespace NodeGroups;

/// <summary>Creates the built-in seed sources.</summary>
public static class SeedSource
{
    /// <summary>Creates a seed source that reads addresses from a file. The file is read for each lookup, so it can
    /// change while the node runs.</summary>
    /// <param name="path">The path of a text file with one address per line, such as <c>10.0.0.5:7400</c>. In the file,
    /// <c>#</c> starts a comment.</param>
    /// <returns>The source.</returns>
    /// <exception cref="ArgumentException"><paramref name="path"/> is empty.</exception>
    public static ISeedSource File(string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        return new SeedFile(path);
    }
}
