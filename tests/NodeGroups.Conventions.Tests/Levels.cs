namespace NodeGroups.Conventions.Tests;

/// <summary>The order of the folders of <c>src/NodeGroups</c>, which lets each be read without those above it.</summary>
internal static class Levels
{
    private const string Capabilities = "Capabilities";

    private static readonly Dictionary<string, int> s_heights = new()
    {
        ["Api"] = 0,
        ["Core"] = 0,
        [Capabilities] = 1,
        ["Node"] = 2,
        ["Hosting"] = 3,
    };

    public static IEnumerable<string> Folders => s_heights.Keys;

    /// <summary>Returns whether a file may name a type that another declares. Paths are relative to the project.</summary>
    public static bool Allow(string file, string declaration)
    {
        string[] user = file.Split('/');
        string[] used = declaration.Split('/');
        if (user[0] == Capabilities && used[0] == Capabilities)
        {
            // Shared settings are stored as shared values.
            return user[1] == used[1] || (user[1] == "SharedSettings" && used[1] == "Values");
        }

        return s_heights[user[0]] >= s_heights[used[0]];
    }
}
