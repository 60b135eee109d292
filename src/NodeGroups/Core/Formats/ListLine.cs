namespace NodeGroups;

/// <summary>A line of a file that lists keys or addresses, and in which <c>#</c> starts a comment.</summary>
/// <param name="Number">The number of the line, from 1.</param>
/// <param name="Text">What stands before the comment, without white space around it.</param>
/// <param name="Comment">What follows the <c>#</c>; empty for nothing.</param>
internal readonly record struct ListLine(int Number, string Text, string Comment)
{
    /// <summary>Where files were joined, the byte order mark of the second or the Ctrl-Z of Windows' <c>copy</c> stands
    /// between them. It ends an entry or a comment, also if the first file lacks its last line end.</summary>
    private static readonly char[] s_seams = ['\ufeff', '\u001a'];

    /// <summary>Returns the lines of a text, with the line ends of any system.</summary>
    public static IEnumerable<ListLine> Split(string text) =>
        from line in text.ReplaceLineEndings("\n").Split('\n').Index()
        from piece in line.Item.Split(s_seams)
        let parts = piece.Split('#', 2)
        select new ListLine(line.Index + 1, parts[0].Trim(), parts.Length > 1 ? parts[1].TrimEnd() : string.Empty);
}
