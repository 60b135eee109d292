namespace NodeGroups.Values;

/// <summary>Compares and splits configuration paths, such as <c>Limits:Max</c>, for shared settings.</summary>
internal static class SettingPath
{
    public static StringComparer Comparer => StringComparer.OrdinalIgnoreCase;

    /// <summary>Returns whether a path is a section or lies below it.</summary>
    public static bool IsWithin(string path, string section) =>
        path.StartsWith(section, StringComparison.OrdinalIgnoreCase)
        && (path.Length == section.Length || path[section.Length] == ':');

    /// <summary>Returns whether a path is at or below any of the sections. It does not allocate, because every
    /// configuration read calls it.</summary>
    public static bool IsWithin(ReadOnlySpan<char> path, HashSet<string> sections)
    {
        HashSet<string>.AlternateLookup<ReadOnlySpan<char>> lookup = sections.GetAlternateLookup<ReadOnlySpan<char>>();
        for (int end = path.Length; end > 0; end = path[..end].LastIndexOf(':'))
        {
            if (lookup.Contains(path[..end]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the sections above a path, the outermost first.</summary>
    public static IEnumerable<string> ParentsOf(string path)
    {
        for (int end = path.IndexOf(':', 0); end >= 0; end = path.IndexOf(':', end + 1))
        {
            yield return path[..end];
        }
    }
}
