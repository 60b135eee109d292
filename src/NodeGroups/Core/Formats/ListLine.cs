namespace NodeGroups;

/// <summary>
/// A line of a file that lists cluster keys or addresses, split into its text and its <c>#</c> comment.
/// </summary>
/// <param name="Number">The number of the line, from 1.</param>
/// <param name="Text">What stands before the comment, without white space around it.</param>
/// <param name="Comment">What follows the <c>#</c>; empty for nothing.</param>
internal readonly record struct ListLine(int Number, string Text, string Comment)
{
    /// <summary>
    /// The characters that can remain between concatenated files: the second file's byte order mark, or the Ctrl-Z of
    /// Windows' <c>copy</c>. They end an entry or a comment, even without a line break.
    /// </summary>
    private static readonly char[] s_fileSeparators = ['\ufeff', '\u001a'];

    /// <summary>Returns the lines of a text, with the line ends of any system.</summary>
    public static IEnumerable<ListLine> Split(string text) =>
        from line in text.ReplaceLineEndings("\n").Split('\n').Index()
        from piece in line.Item.Split(s_fileSeparators)
        let parts = piece.Split('#', 2)
        select new ListLine(line.Index + 1, parts[0].Trim(), parts.Length > 1 ? parts[1].TrimEnd() : string.Empty);
}
