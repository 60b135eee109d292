using System.Reflection;

namespace NodeGroups.Runtime;

/// <summary>The versions of this library and of the application, without the commit hash.</summary>
internal static class AssemblyVersions
{
    public static string Library { get; } = Read(typeof(AssemblyVersions).Assembly);

    /// <summary>The version of the entry assembly. Empty if unmanaged code started the runtime.</summary>
    public static string Application { get; } = Read(Assembly.GetEntryAssembly());

    private static string Read(Assembly? assembly) =>
        assembly?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0]
        ?? assembly?.GetName().Version?.ToString() ?? string.Empty;
}
