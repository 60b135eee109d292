using System.Reflection;
using System.Runtime.Loader;
using SharpFuzz;

namespace NodeGroups.Fuzzing;

/// <summary>Loads this program again, with copies of the library that record which branches they take.</summary>
internal sealed class InstrumentedContext : AssemblyLoadContext, IDisposable
{
    private static readonly string[] s_library = ["NodeGroups.Protocol", "NodeGroups"];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-fuzzing-");

    public InstrumentedContext()
    {
        foreach (string name in s_library)
        {
            string copy = PathOf(name);
            File.Copy(Path.Combine(AppContext.BaseDirectory, $"{name}.dll"), copy);
            Fuzzer.Instrument(copy, static _ => true, Options.Value);
        }
    }

    /// <summary>Gets the copy of a type of this program that uses the instrumented library.</summary>
    public Type Find(Type type) => LoadFromAssemblyPath(type.Assembly.Location).GetType(type.FullName!, true)!;

    public void Dispose() => _folder.Delete(recursive: true);

    protected override Assembly? Load(AssemblyName assemblyName) =>
        s_library.Contains(assemblyName.Name) ? LoadFromAssemblyPath(PathOf(assemblyName.Name!)) : null;

    private string PathOf(string name) => Path.Combine(_folder.FullName, $"{name}.dll");
}
