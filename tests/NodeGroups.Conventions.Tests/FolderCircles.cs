namespace NodeGroups.Conventions.Tests;

/// <summary>Finds folders that need each other.</summary>
internal static class FolderCircles
{
    /// <summary>Returns the shortest circle as the mentions that close it, one for each pair of folders, or an empty
    /// list when there is none.</summary>
    public static IReadOnlyList<Mention> Shortest(IEnumerable<Mention> mentions)
    {
        ILookup<string, Mention> arrows = mentions
            .Where(mention => FolderOf(mention.File) != FolderOf(mention.Declaration))
            .DistinctBy(mention => (FolderOf(mention.File), FolderOf(mention.Declaration)))
            .ToLookup(mention => FolderOf(mention.File));
        return arrows.Select(folder => ShortestFrom(folder.Key, arrows))
            .Where(circle => circle.Count > 0)
            .MinBy(circle => circle.Count) ?? [];
    }

    /// <summary>Returns a file's folder. What applications see is one, as contracts name each other, and so is
    /// <c>Rumors</c>. The files beside the project file put the others together, so each is a folder of its own.</summary>
    public static string FolderOf(string file) => file switch
    {
        _ when file.StartsWith("Api/", StringComparison.Ordinal) => "Api",
        _ when file.StartsWith("Rumors/", StringComparison.Ordinal) => "Rumors",
        _ when file.Contains('/', StringComparison.Ordinal) => file[..file.LastIndexOf('/')],
        _ => file[..file.IndexOf('.', StringComparison.Ordinal)],
    };

    private static List<Mention> ShortestFrom(string start, ILookup<string, Mention> arrows)
    {
        Dictionary<string, Mention> reachedBy = [];
        Queue<string> next = new([start]);
        while (next.TryDequeue(out string? folder))
        {
            foreach (Mention arrow in arrows[folder])
            {
                string target = FolderOf(arrow.Declaration);
                if (reachedBy.TryAdd(target, arrow) && target != start)
                {
                    next.Enqueue(target);
                }
            }
        }

        List<Mention> circle = [];
        string end = start;
        while (reachedBy.TryGetValue(end, out Mention? arrow) && (circle.Count == 0 || end != start))
        {
            circle.Insert(0, arrow);
            end = FolderOf(arrow.File);
        }

        return circle;
    }
}
