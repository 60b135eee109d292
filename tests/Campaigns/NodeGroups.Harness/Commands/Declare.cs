using System.CommandLine;
using System.Globalization;
using System.Numerics;

namespace NodeGroups.Harness;

/// <summary>Creates options whose bounds or names are both checked and shown in the help.</summary>
public static class Declare
{
    public static Option<bool> Flag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero };

    public static Option<string> Text(
        string name, string description, string? defaultValue = null, bool isRequired = false) =>
        Parsed(name, description, text => text).With(defaultValue, isRequired);

    /// <summary>Creates an option whose value is one of some names.</summary>
    public static Option<string> Choice(
        string name,
        string description,
        IReadOnlyList<string> names,
        string? defaultValue = null,
        bool isRequired = false)
    {
        string list = string.Join(", ", names);
        return Parsed(name, $"{description} Possible values: {list}.", Find).With(defaultValue, isRequired);

        string Find(string text) =>
            names.Contains(text) ? text : throw new UsageException($"{name} '{text}' is unknown; it is one of {list}.");
    }

    public static Option<string> Strategy(IReadOnlyList<string> names) =>
        Choice("--strategy", "A strategy of the library.", names, "auto");

    public static Option<ulong> Seed() => Number("--seed", "The random seed.", 1UL);

    /// <summary>Creates an option for a share or a probability, which is 0 by default.</summary>
    public static Option<double> Share(string name, string description) =>
        Number(name, description, 0.0, "from 0 to below 1", value => value is >= 0 and < 1);

    public static Option<double> Positive(string name, string description, double defaultValue, int maximum) =>
        Number(name, description, defaultValue, $"above 0 and up to {maximum}", value => value > 0 && value <= maximum);

    public static Option<T> Number<T>(string name, string description, T defaultValue)
        where T : struct, INumber<T> =>
        Parsed(name, description, text => ParseNumber<T>(name, text)).WithDefault(defaultValue);

    public static Option<T> Number<T>(string name, string description, T defaultValue, T minimum, T maximum)
        where T : struct, INumber<T> =>
        Number(name, description, defaultValue, Range(minimum, maximum), value => value >= minimum && value <= maximum);

    /// <summary>Creates an option for a number that must pass a check, which <paramref name="range"/> puts into
    /// words.</summary>
    public static Option<T> Number<T>(
        string name, string description, T defaultValue, string range, Func<T, bool> isValid)
        where T : struct, INumber<T> =>
        Parsed(name, $"{description} It is {Kind<T>()} {range}.", text => ParseNumber(name, text, range, isValid))
            .WithDefault(defaultValue);

    /// <summary>Creates an option for a number that is null unless it is given.</summary>
    public static Option<T?> OptionalNumber<T>(string name, string description)
        where T : struct, INumber<T> => Parsed<T?>(name, description, text => ParseNumber<T>(name, text));

    /// <summary>Creates an option for a bounded number whose default depends on other options.</summary>
    public static Option<T?> OptionalNumber<T>(string name, string description, T minimum, T maximum)
        where T : struct, INumber<T> =>
        Parsed<T?>(
            name,
            $"{description} It is {Kind<T>()} {Range(minimum, maximum)}.",
            text => ParseNumber(name, text, minimum, maximum));

    /// <summary>Creates an option with one value. <paramref name="parse"/> refuses a value by throwing a
    /// <see cref="UsageException"/>.</summary>
    public static Option<T> Parsed<T>(string name, string description, Func<string, T> parse) => new(name)
    {
        Description = description,
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result =>
        {
            try
            {
                // The parser offers the next option as the value, if the value was forgotten.
                string text = result.Tokens[0].Value;
                return text.StartsWith("--", StringComparison.Ordinal)
                    ? throw new UsageException($"{name} needs a value.")
                    : parse(text);
            }
            catch (UsageException problem)
            {
                result.AddError(problem.Message);
                return default;
            }
        },
    };

    /// <exception cref="UsageException">The text is not a number within the bounds.</exception>
    public static T ParseNumber<T>(string name, string text, T minimum, T maximum)
        where T : struct, INumber<T> =>
        ParseNumber<T>(name, text, Range(minimum, maximum), value => value >= minimum && value <= maximum);

    private static T ParseNumber<T>(string name, string text, string range, Func<T, bool> isValid)
        where T : struct, INumber<T> =>
        ParseNumber<T>(name, text) is var value && isValid(value)
            ? value
            : throw new UsageException($"{name} is {Kind<T>()} {range}, not {text}.");

    private static T ParseNumber<T>(string name, string text)
        where T : struct, INumber<T> =>
        T.TryParse(text, CultureInfo.InvariantCulture, out T value)
            ? value
            : throw new UsageException($"{name} '{text}' is not a number that can be used.");

    private static string Kind<T>() => typeof(T) == typeof(double) ? "a number" : "a whole number";

    private static string Range<T>(T minimum, T maximum) =>
        string.Create(CultureInfo.InvariantCulture, $"from {minimum} to {maximum}");

    private static Option<string> With(this Option<string> option, string? defaultValue, bool isRequired)
    {
        option.Required = isRequired;
        return defaultValue is null ? option : option.WithDefault(defaultValue);
    }

    private static Option<T> WithDefault<T>(this Option<T> option, T defaultValue)
    {
        option.DefaultValueFactory = _ => defaultValue;
        return option;
    }
}
