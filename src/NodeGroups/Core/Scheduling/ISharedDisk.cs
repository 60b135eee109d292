namespace NodeGroups.Runtime;

/// <summary>The files that all nodes of a cluster reach, as far as a seeds folder needs them. Thread-safe.</summary>
/// <remarks>Paths are absolute. Members may block, and throw what the system's file operations throw.</remarks>
internal interface ISharedDisk
{
    /// <summary>Writes a file whose content does not matter, and creates its folder.</summary>
    /// <returns>The time that the file system has given it.</returns>
    DateTimeOffset Touch(string path);

    /// <summary>Lists the files of a folder whose names have an ending, with the time of their last write.</summary>
    IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending);

    void Delete(string path);
}
