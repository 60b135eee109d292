using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace NodeGroups.Gossip;

/// <summary>
/// The parameters of a strategy as text: <c>name=value</c> for each that differs from its default, a name alone for a
/// switch, separated by commas. Times are in milliseconds.
/// </summary>
/// <remarks>
/// One method of the options serves both directions: it passes each parameter through <c>Pass</c>, which either writes
/// the value and returns it, or returns the value read.
/// </remarks>
internal sealed class StrategyText
{
    /// <summary>More than any value needs: exceptions quote it.</summary>
    private const int ValueLengthLimit = 64;

    private readonly string _text = string.Empty;
    private readonly List<string> _read = [];
    private readonly List<string>? _written;
    private readonly List<string>? _described;
    private readonly Fanout? _fanout;

    /// <summary>Creates the parameters of a text, which may be a peer's: it is searched, not split.</summary>
    public StrategyText(string text) => _text = text;

    /// <summary>Sets only the fan-out, which may have no text; null for the strategy's default.</summary>
    public StrategyText(Fanout? fanout) => _fanout = fanout;

    private StrategyText(List<string>? written, List<string>? described) =>
        (_written, _described) = (written, described);

    /// <summary>Gets a value indicating whether all parameters of the text have been read.</summary>
    public bool IsEmpty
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

    /// <summary>Writes the parameters that a method passes.</summary>
    public static string Write(Func<StrategyText, object> pass)
    {
        List<string> written = [];
        pass(new StrategyText(written, described: null));
        return string.Join(',', written);
    }

    /// <summary>Returns all parameters that a method passes, with their defaults. N stands for one that the group
    /// decides, a name alone for a switch.</summary>
    public static string Describe(Func<StrategyText, object> pass)
    {
        List<string> described = [];
        pass(new StrategyText(written: null, described));
        return string.Join(',', described);
    }

    /// <summary>Accepts a parameter without effect.</summary>
    public void Ignore(string name) => _read.Add(name);

    /// <summary>Passes a switch, false by default.</summary>
    public bool Pass(string name, bool value) => Pass(
        name, value, false, static text => text.Length == 0 ? true : throw new FormatException(text), static _ => "");

    /// <summary>Passes a count.</summary>
    public int Pass(string name, int value, int defaultValue) => Pass(
        name,
        value,
        defaultValue,
        static text => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture),
        static count => string.Create(CultureInfo.InvariantCulture, $"={count}"));

    /// <summary>Passes a fan-out.</summary>
    [return: NotNullIfNotNull(nameof(defaultValue))]
    public Fanout? Pass(string name, Fanout? value, Fanout? defaultValue) =>
        Pass<Fanout?>(name, value, _fanout ?? defaultValue, Fanout.Parse, static fanout => $"={fanout}");

    /// <summary>Passes a time.</summary>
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
