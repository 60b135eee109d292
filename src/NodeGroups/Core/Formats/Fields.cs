using System.Globalization;
using System.Text;

namespace NodeGroups;

/// <summary>
/// Writes and reads name-value pairs in one line: <c>name=n1 seed=10.0.0.5:7400 seed=10.0.0.6:7400</c>.
/// </summary>
/// <remarks>
/// The format spares a child process from loading the JSON serializer at startup. Spaces and control characters are
/// percent-encoded. A line is searched instead of split, because it may come from a peer, and a list of its parts could
/// need many times its memory.
/// </remarks>
internal sealed class Fields
{
    private readonly StringBuilder _written = new();
    private string? _line;

    private string Line => _line ??= _written.ToString();

    /// <summary>Reads a line. Parts that are not fields, and unknown names, are ignored.</summary>
    public static Fields Parse(string line) => new() { _line = line };

    /// <summary>Adds a field unless its value is null.</summary>
    public Fields Add(string name, string? text)
    {
        if (text is not null)
        {
            _written.Append(_written.Length == 0 ? string.Empty : " ").Append(name).Append('=');
            Escape(_written, text);
            _line = null;
        }

        return this;
    }

    /// <summary>Returns whether the line has a field with this name.</summary>
    public bool Has(string name)
    {
        int from = 0;
        return TryFindNext(name, ref from, out _);
    }

    /// <summary>Returns the first text of a name, or null.</summary>
    /// <exception cref="FormatException">The text is escaped wrongly.</exception>
    public string? Find(string name)
    {
        int from = 0;
        return TryFindNext(name, ref from, out ReadOnlySpan<char> text) ? Unescape(text) : null;
    }

    /// <summary>Returns the first text of a required name.</summary>
    /// <exception cref="FormatException">It is missing or escaped wrongly.</exception>
    public string Get(string name) => Find(name) ?? throw Missing(name);

    /// <summary>Returns the first value of a name, or null.</summary>
    /// <exception cref="FormatException">The value cannot be parsed.</exception>
    public T? Find<T>(string name)
        where T : struct, ISpanParsable<T>
    {
        int from = 0;
        return TryFindNext(name, ref from, out ReadOnlySpan<char> text) ? Parse<T>(name, text) : null;
    }

    /// <summary>Returns the first value of a required name.</summary>
    /// <exception cref="FormatException">The field is missing, or cannot be parsed.</exception>
    public T Get<T>(string name)
        where T : struct, ISpanParsable<T> =>
        Find<T>(name) ?? throw Missing(name);

    /// <summary>Returns all texts of a name, in order.</summary>
    /// <exception cref="FormatException">A text is escaped wrongly.</exception>
    public string[] All(string name)
    {
        List<string> found = [];
        int from = 0;
        while (TryFindNext(name, ref from, out ReadOnlySpan<char> text))
        {
            found.Add(Unescape(text));
        }

        return [.. found];
    }

    /// <summary>Returns all values of a name, in order.</summary>
    /// <exception cref="FormatException">A value cannot be parsed.</exception>
    public T[] All<T>(string name)
        where T : struct, ISpanParsable<T>
    {
        List<T> found = [];
        int from = 0;
        while (TryFindNext(name, ref from, out ReadOnlySpan<char> text))
        {
            found.Add(Parse<T>(name, text));
        }

        return [.. found];
    }

    public override string ToString() => Line;

    private static FormatException Missing(string name) => new($"The field '{name}' is missing.");

    /// <summary>Reads a value. The exception does not quote the text, as it may be long.</summary>
    private static T Parse<T>(string name, ReadOnlySpan<char> text)
        where T : struct, ISpanParsable<T> =>
        T.TryParse(text.Contains('%') ? Unescape(text) : text, CultureInfo.InvariantCulture, out T value)
            ? value
            : throw new FormatException($"The field '{name}' is not valid.");

    private static void Escape(StringBuilder field, string text)
    {
        foreach (char c in text)
        {
            if (c is <= ' ' or '%' or '\x7f')
            {
                field.Append('%').Append(((int)c).ToString("X2", CultureInfo.InvariantCulture));
            }
            else
            {
                field.Append(c);
            }
        }
    }

    private static string Unescape(ReadOnlySpan<char> text)
    {
        int escapes = text.Count('%');
        if (escapes == 0)
        {
            return text.ToString();
        }

        int length = text.Length - (2 * escapes);
        return length >= escapes ? string.Create(length, text, Unescape) : throw Broken();
    }

    private static void Unescape(Span<char> text, ReadOnlySpan<char> rest)
    {
        for (int escape = rest.IndexOf('%'); escape >= 0; escape = rest.IndexOf('%'))
        {
            if (escape + 3 > rest.Length || escape == text.Length || !byte.TryParse(
                rest.Slice(escape + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out byte code))
            {
                throw Broken();
            }

            rest[..escape].CopyTo(text);
            text[escape] = (char)code;
            text = text[(escape + 1)..];
            rest = rest[(escape + 3)..];
        }

        rest.CopyTo(text);
    }

    private static FormatException Broken() => new("A string contains an invalid escape sequence.");

    /// <summary>Finds the next text of a name, still escaped, and moves the position behind it.</summary>
    private bool TryFindNext(string name, ref int from, out ReadOnlySpan<char> text)
    {
        string line = Line;
        while (from < line.Length)
        {
            int space = line.IndexOf(' ', from);
            int end = space < 0 ? line.Length : space;
            ReadOnlySpan<char> field = line.AsSpan(from, end - from);
            from = end + 1;
            if (field.Length > name.Length && field[name.Length] == '='
                && field.StartsWith(name, StringComparison.Ordinal))
            {
                text = field[(name.Length + 1)..];
                return true;
            }
        }

        text = default;
        return false;
    }
}
