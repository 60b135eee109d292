using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace NodeGroups.Gossip;

/// <summary>
/// Reads and writes the parameters of a gossip strategy as text, such as <c>fanout=3,coin</c>. The text lists
/// <c>name=value</c> for each parameter that differs from its default, or only the name for a switch. Times are in
/// milliseconds.
/// </summary>
/// <remarks>
/// An options type needs only one method for both directions. That method calls <c>Pass</c> for each parameter. When
/// writing, <c>Pass</c> records the value and returns it. When reading, it returns the value from the text.
/// </remarks>
internal sealed class StrategyText
{
    /// <summary>Limits the length of a value, because exceptions quote it. No valid value needs more.</summary>
    private const int ValueLengthLimit = 64;

    private readonly string _text = string.Empty;
    private readonly List<string> _read = [];
    private readonly List<string>? _written;
    private readonly List<string>? _described;
    private readonly Fanout? _fanout;

    /// <summary>
    /// Creates a reader. The text may come from a peer, so it is searched in place instead of being split.
    /// </summary>
    public StrategyText(string text) => _text = text;

    /// <summary>
    /// Creates a reader that supplies only a fan-out, which may have no text form; null for the strategy's default.
    /// </summary>
    public StrategyText(Fanout? fanout) => _fanout = fanout;

    private StrategyText(List<string>? written, List<string>? described) =>
        (_written, _described) = (written, described);

    /// <summary>Gets a value indicating whether all parameters of the text have been read.</summary>
    public bool IsFullyRead
    {
        get
        {
            foreach (Range range in _text.AsSpan().Split(','))
            {
                ReadOnlySpan<char> part = _text.AsSpan()[range];
                if (!part.IsEmpty && !IsRead(NameOf(part)))
                {
                    return false;
                }
            }

            return true;
        }
    }

    /// <summary>Returns the text of the parameters for which a method calls <c>Pass</c>.</summary>
    public static string Write(Func<StrategyText, object> pass)
    {
        List<string> written = [];
        pass(new StrategyText(written, described: null));
        return string.Join(',', written);
    }

    /// <summary>
    /// Lists all parameters for which a method calls <c>Pass</c>, with their defaults. <c>N</c> stands for a value that
    /// the group determines, and a name without a value is a switch.
    /// </summary>
    public static string Describe(Func<StrategyText, object> pass)
    {
        List<string> described = [];
        pass(new StrategyText(written: null, described));
        return string.Join(',', described);
    }

    /// <summary>Accepts a parameter that has no effect.</summary>
    public void Ignore(string name) => _read.Add(name);

    /// <summary>Reads or writes a switch, which is false by default.</summary>
    public bool Pass(string name, bool value) => Pass(
        name, value, false, static text => text.Length == 0 ? true : throw new FormatException(text), static _ => "");

    public int Pass(string name, int value, int defaultValue) => Pass(
        name,
        value,
        defaultValue,
        static text => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture),
        static count => string.Create(CultureInfo.InvariantCulture, $"={count}"));

    [return: NotNullIfNotNull(nameof(defaultValue))]
    public Fanout? Pass(string name, Fanout? value, Fanout? defaultValue) =>
        Pass<Fanout?>(name, value, _fanout ?? defaultValue, Fanout.Parse, static fanout => $"={fanout}");

    public TimeSpan Pass(string name, TimeSpan value, TimeSpan defaultValue) => Pass(
        name,
        value,
        defaultValue,
        static text => new TimeSpan((long)(TimeSpan.TicksPerMillisecond
            * decimal.Parse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture))),
        static time => string.Create(
            CultureInfo.InvariantCulture, $"={(decimal)time.Ticks / TimeSpan.TicksPerMillisecond}"));

    private static ReadOnlySpan<char> NameOf(ReadOnlySpan<char> part) =>
        part.IndexOf('=') is >= 0 and int sign ? part[..sign] : part;

    private bool IsRead(ReadOnlySpan<char> name)
    {
        foreach (string read in _read)
        {
            if (name.SequenceEqual(read))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the last value of a parameter, or null.</summary>
    private string? Find(string name)
    {
        ReadOnlySpan<char> text = _text;
        ReadOnlySpan<char> found = default;
        foreach (Range range in text.Split(','))
        {
            found = NameOf(text[range]).SequenceEqual(name) ? text[range] : found;
        }

        return found.IsEmpty ? null
            : found.Length == name.Length ? string.Empty
            : found.Length <= name.Length + ValueLengthLimit ? found[(name.Length + 1)..].ToString()
            : throw new FormatException(
                $"The value of the strategy parameter '{name}' is too long. It can have at most {ValueLengthLimit - 1} "
                + "characters.");
    }

    private T Pass<T>(string name, T value, T defaultValue, Func<string, T> read, Func<T, string> write)
    {
        if (_described is not null)
        {
            _described.Add(name + (defaultValue is null ? "=N" : write(defaultValue)));
            return defaultValue;
        }

        if (_written is null)
        {
            _read.Add(name);
            return Find(name) is { } text ? read(text) : defaultValue;
        }

        if (!EqualityComparer<T>.Default.Equals(value, defaultValue))
        {
            _written.Add(name + write(value));
        }

        return value;
    }
}
