using System.Diagnostics;

namespace NodeGroups.Harness;

/// <summary>Another program of this repository, which is built together with this one.</summary>
public sealed class BuiltProgram
{
    private readonly string _folder;
    private readonly string _file;

    /// <param name="project">The name of its project.</param>
    /// <exception cref="UsageException">It has not been built.</exception>
    public BuiltProgram(string project)
    {
        // Each is in artifacts/bin/PROJECT/CONFIGURATION.
        DirectoryInfo own = new(AppContext.BaseDirectory);
        _folder = Path.GetFullPath(Path.Combine(own.FullName, "..", "..", project, own.Name));
        _file = Path.Combine(_folder, project + ".dll");
        if (!File.Exists(_file))
        {
            throw new UsageException($"There is no file {_file}. Build the project {project} first.");
        }
    }

    /// <summary>Describes a start of it.</summary>
    /// <remarks>It runs in its own folder, because a host watches all files below its working directory.</remarks>
    public ProcessStartInfo Prepare(IEnumerable<string> arguments) =>
        new("dotnet", [_file, .. arguments]) { WorkingDirectory = _folder };
}
