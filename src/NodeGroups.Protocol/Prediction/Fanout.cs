using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The number of peers to which a node sends a message, which may depend on the group's size.
/// Immutable.</summary>
[TypeConverter(typeof(FanoutConverter))]
public sealed class Fanout : IEquatable<Fanout>
{
    private const string CustomText = "custom";
    private readonly Func<int, int> _function;
    private readonly string _text;

    private Fanout(string text, Func<int, int> function)
    {
        _text = text;
        _function = function;
    }

    /// <summary>Gets the required probability that a message reaches all members, if this fan-out was created by
    /// <see cref="ForReliability"/>.</summary>
    /// <value>Null, unless the fan-out comes from <see cref="ForReliability"/>.</value>
    public double? Reliability { get; private init; }

    /// <summary>Creates a fixed fan-out.</summary>
    /// <param name="count">The number of peers; at least 0.</param>
    /// <returns>The fan-out.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="count"/> is negative.</exception>
    public static Fanout Constant(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return new Fanout(count.ToString(CultureInfo.InvariantCulture), _ => count);
    }

    /// <summary>Creates a fan-out that is the natural logarithm of the group's size, rounded up, plus a
    /// constant.</summary>
    /// <param name="extra">The constant. With each additional peer, a push misses about a third as many
    /// members.</param>
    /// <returns>The fan-out.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="extra"/> is negative.</exception>
    public static Fanout Log(int extra = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(extra);
        string text = extra == 0 ? "log" : string.Create(CultureInfo.InvariantCulture, $"log+{extra}");
        return new Fanout(text, members => (int)Math.Ceiling(Math.Log(Math.Max(1, members))) + extra);
    }

    /// <summary>Creates the smallest fan-out with which a message reaches all members with a given probability. The
    /// probability counts only forwarding, and not the repair of missed messages.</summary>
    /// <param name="reliability">The probability; above 0 and below 1, for example 0.999999.</param>
    /// <returns>The fan-out.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="reliability"/> is not between 0 and 1.</exception>
    /// <remarks>The probability of reaching all members is exp(−L (1 − q f/(n−1))^(L−1)), where f is the fan-out, n is
    /// the number of members, L is the number of live members, and q is the share of messages that arrive (Erdős and
    /// Rényi; Kermarrec, Massoulié and Ganesh, 2003). A node uses the loss that its probes measure. See
    /// <see cref="For(int, double, double)"/>.</remarks>
    public static Fanout ForReliability(double reliability)
    {
        if (!(reliability > 0 && reliability < 1))
        {
            throw new ArgumentOutOfRangeException(
                nameof(reliability), reliability, "The reliability must be greater than 0 and less than 1.");
        }

        return new Fanout(
            reliability.ToString("R", CultureInfo.InvariantCulture),
            members => SpreadEstimate.TargetsFor(members, members, 0, reliability))
        {
            Reliability = reliability,
        };
    }

    /// <summary>Parses a fan-out from a string.</summary>
    /// <param name="text">A count (<c>3</c>), <c>log</c>, <c>log+2</c>, or a reliability between 0 and 1
    /// (<c>0.999999</c>).</param>
    /// <returns>The fan-out.</returns>
    /// <exception cref="ArgumentNullException"><paramref name="text"/> is null.</exception>
    /// <exception cref="FormatException"><paramref name="text"/> is not a fan-out.</exception>
    public static Fanout Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return TryParse(text, out Fanout? fanout)
            ? fanout
            : throw new FormatException(
                $"'{text}' is not a valid fan-out. Use a count (such as 3), a formula (log or log+2), or a reliability "
                + "(such as 0.999).");
    }

    /// <summary>Tries to parse a fan-out from a string. See <see cref="Parse"/> for the format.</summary>
    /// <param name="text">The string to parse.</param>
    /// <param name="fanout">The fan-out, or null.</param>
    /// <returns>True if the string is a valid fan-out.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out Fanout? fanout)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        fanout = null;
        if (text == "log")
        {
            fanout = Log();
        }
        else if (text is not null && text.StartsWith("log+", StringComparison.Ordinal))
        {
            fanout = int.TryParse(text.AsSpan(4), NumberStyles.None, culture, out int extra) ? Log(extra) : null;
        }
        else if (int.TryParse(text, NumberStyles.None, culture, out int count))
        {
            fanout = Constant(count);
        }
        else if (double.TryParse(text, NumberStyles.Float, culture, out double share) && share > 0 && share < 1)
        {
            fanout = ForReliability(share);
        }

        return fanout is not null;
    }

    /// <summary>Creates a fan-out that a callback computes from the size of the group.</summary>
    /// <param name="function">A callback that receives the number of members, including this node, and returns the
    /// number of peers. It must always return the same result for the same input.</param>
    /// <returns>The fan-out.</returns>
    /// <exception cref="ArgumentNullException"><paramref name="function"/> is null.</exception>
    public static Fanout Of(Func<int, int> function)
    {
        ArgumentNullException.ThrowIfNull(function);
        return new Fanout(CustomText, function);
    }

    /// <summary>Returns to how many members a node sends each message in a group of the given size.</summary>
    /// <param name="memberCount">The number of members, this node included.</param>
    /// <returns>0 to <paramref name="memberCount"/> − 1.</returns>
    public int For(int memberCount) => memberCount <= 1 ? 0 : Math.Clamp(_function(memberCount), 0, memberCount - 1);

    /// <summary>Returns to how many members a node sends each message in a group of the given size. The number allows
    /// for lost messages, and for dead members that are still in the view.</summary>
    /// <param name="memberCount">The number of members, this node and dead ones included.</param>
    /// <param name="loss">The share of messages lost; at least 0 and below 1.</param>
    /// <param name="deadShare">The share of members that are dead; at least 0 and below 1.</param>
    /// <returns>0 to <paramref name="memberCount"/> − 1. Only a fan-out from <see cref="ForReliability"/> depends on
    /// <paramref name="loss"/> and <paramref name="deadShare"/>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="loss"/> or <paramref name="deadShare"/> is out of
    /// range.</exception>
    public int For(int memberCount, double loss, double deadShare = 0)
    {
        SpreadMath.ThrowUnlessShare(loss, nameof(loss));
        SpreadMath.ThrowUnlessShare(deadShare, nameof(deadShare));
        if (Reliability is not { } reliability || memberCount <= 1)
        {
            return For(memberCount);
        }

        int live = SpreadMath.Live(memberCount, deadShare);
        return SpreadEstimate.TargetsFor(memberCount, live, loss, reliability);
    }

    /// <summary>Returns whether this fan-out equals another fan-out. Two fan-outs are equal if they have the same
    /// string representation or the same callback.</summary>
    /// <param name="other">The other fan-out.</param>
    /// <returns>True if the two are equal.</returns>
    public bool Equals(Fanout? other) =>
        other is not null && _text == other._text && (_text != CustomText || _function == other._function);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Fanout);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        int hash = 0;
        foreach (char letter in _text)
        {
            hash = unchecked((hash * 31) + letter);
        }

        return hash;
    }

    /// <summary>Returns the fan-out as a string, which <see cref="Parse"/> reads.</summary>
    /// <returns>For example <c>3</c>, <c>log+2</c> or <c>0.999999</c>.</returns>
    public override string ToString() => _text;
}
