using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The address at which a node listens: a host (a name or an IP address) and a port.</summary>
/// <remarks>
/// Two addresses are equal if their ports are equal, and their hosts are the same IP address, or the same name in upper
/// or lower case. Names are not resolved. The default value is <see cref="None"/>.
/// </remarks>
[JsonConverter(typeof(NodeAddressJsonConverter))]
[TypeConverter(typeof(NodeAddressConverter))]
public readonly struct NodeAddress : IEquatable<NodeAddress>, IComparable<NodeAddress>, ISpanParsable<NodeAddress>
{
    /// <summary>The maximum length of a host, in characters, which is the limit for a DNS name.</summary>
    public const int HostLengthLimit = 253;

    private readonly string? _host;

    /// <summary>Creates an address.</summary>
    /// <param name="host">A DNS name, or an IP address without brackets. The host is converted to lower case, an IPv6
    /// address to its shortest form, and an IPv4-mapped address such as <c>::ffff:10.0.0.5</c> to IPv4.</param>
    /// <param name="port">The port, from 0 to 65,535. A node that listens at port 0 gets any free port.</param>
    /// <exception cref="ArgumentException"><paramref name="host"/> is empty, too long, contains an invalid character,
    /// or contains a colon but is not an IPv6 address.</exception>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="port"/> is out of range.</exception>
    public NodeAddress(string host, int port)
    {
        ArgumentNullException.ThrowIfNull(host);
        ArgumentOutOfRangeException.ThrowIfNegative(port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, ushort.MaxValue);
        if (!IsHost(host))
        {
            throw new ArgumentException(
                $"The host must be an IP address or a DNS name of at most {HostLengthLimit} characters. Only an IPv6 "
                + "address, such as ::1, can contain a colon. Pass the port separately.",
                nameof(host));
        }

        _host = host.Contains(':', StringComparison.Ordinal) ? Ipv6Text.Normalize(host) : host.ToLowerInvariant();
        Port = port;
    }

    /// <summary>Gets the default value, which is not an address.</summary>
    public static NodeAddress None => default;

    /// <summary>Gets the host: an IP address or a DNS name, in lower case; empty for <see cref="None"/>.</summary>
    public string Host => _host ?? string.Empty;

    /// <summary>Gets the port.</summary>
    public int Port { get; }

    /// <summary>Gets a value indicating whether this is <see cref="None"/>.</summary>
    public bool IsNone => _host is null;

    /// <summary>Creates an address on this machine's IPv4 loopback.</summary>
    /// <param name="port">The port, from 0 to 65,535. A node that listens at port 0 gets any free port.</param>
    /// <returns>The address <c>127.0.0.1:port</c>.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="port"/> is out of range.</exception>
    public static NodeAddress Loopback(int port = 0) => new("127.0.0.1", port);

    /// <summary>Parses an address such as <c>10.0.0.5:7400</c>, <c>[::1]:7400</c> or
    /// <c>node-1.example:7400</c>.</summary>
    /// <param name="s">The string to parse.</param>
    /// <param name="provider">Ignored, because the format is the same in every culture.</param>
    /// <returns>The address.</returns>
    /// <exception cref="FormatException"><paramref name="s"/> is not a valid address.</exception>
    public static NodeAddress Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out NodeAddress address)
            ? address
            : throw new FormatException(
                $"'{s}' is not a valid node address. Use host:port, for example 10.0.0.5:7400 or [::1]:7400.");

    /// <inheritdoc cref="Parse(ReadOnlySpan{char}, IFormatProvider?)"/>
    /// <exception cref="ArgumentNullException"><paramref name="s"/> is null.</exception>
    public static NodeAddress Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <summary>Tries to parse an address.</summary>
    /// <param name="s">The string to parse.</param>
    /// <param name="provider">Ignored, because the format is the same in every culture.</param>
    /// <param name="result">The address, or <see cref="None"/>.</param>
    /// <returns>True if the string is an address.</returns>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out NodeAddress result)
    {
        result = default;
        int colon = s.LastIndexOf(':');
        if (colon <= 0
            || !ushort.TryParse(s[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
        {
            return false;
        }

        ReadOnlySpan<char> host = s[..colon];
        bool bracketed = host is ['[', .., ']'];
        if (bracketed)
        {
            host = host[1..^1];
        }

        // Templates that serve both IP versions put an IPv4 address into brackets, too.
        bool isIpv4 = host.Count('.') == 3 && AsciiText.HasOnlyDigitsAndDots(host);
        if ((host.Contains(':') != bracketed && !isIpv4) || !IsHost(host))
        {
            return false;
        }

        result = new NodeAddress(host.ToString(), port);
        return true;
    }

    /// <inheritdoc cref="TryParse(ReadOnlySpan{char}, IFormatProvider?, out NodeAddress)"/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out NodeAddress result) =>
        TryParse(s.AsSpan(), provider, out result);

    /// <summary>Returns whether two addresses are the same.</summary>
    /// <param name="left">One address.</param>
    /// <param name="right">The other address.</param>
    /// <returns>True if host and port are the same.</returns>
    public static bool operator ==(NodeAddress left, NodeAddress right) => left.Equals(right);

    /// <summary>Returns whether two addresses differ.</summary>
    /// <param name="left">One address.</param>
    /// <param name="right">The other address.</param>
    /// <returns>True if host or port differ.</returns>
    public static bool operator !=(NodeAddress left, NodeAddress right) => !left.Equals(right);

    /// <summary>Returns whether one address is ordered before another.</summary>
    /// <param name="left">One address.</param>
    /// <param name="right">The other address.</param>
    /// <returns>True if <paramref name="left"/> is smaller.</returns>
    public static bool operator <(NodeAddress left, NodeAddress right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether one address is ordered after another.</summary>
    /// <param name="left">One address.</param>
    /// <param name="right">The other address.</param>
    /// <returns>True if <paramref name="left"/> is larger.</returns>
    public static bool operator >(NodeAddress left, NodeAddress right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether one address is ordered before another or equal to it.</summary>
    /// <param name="left">One address.</param>
    /// <param name="right">The other address.</param>
    /// <returns>True if <paramref name="left"/> is not larger.</returns>
    public static bool operator <=(NodeAddress left, NodeAddress right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether one address is ordered after another or equal to it.</summary>
    /// <param name="left">One address.</param>
    /// <param name="right">The other address.</param>
    /// <returns>True if <paramref name="left"/> is not smaller.</returns>
    public static bool operator >=(NodeAddress left, NodeAddress right) => left.CompareTo(right) >= 0;

    /// <summary>Returns the address with another port.</summary>
    /// <param name="port">0 to 65,535.</param>
    /// <returns>The address.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="port"/> is out of range.</exception>
    public NodeAddress WithPort(int port) => new(Host, port);

    /// <inheritdoc/>
    public bool Equals(NodeAddress other) =>
        Port == other.Port && string.Equals(_host, other._host, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override bool Equals([NotNullWhen(true)] object? obj) => obj is NodeAddress other && Equals(other);

    /// <summary>Gets a hash of host and port. The hash differs between processes, so do not store it or sort by
    /// it.</summary>
    /// <returns>The hash.</returns>
    public override int GetHashCode()
    {
#pragma warning disable RS0030 // Hosts come from other nodes. They must not be able to choose equal hashes.
        return (string.GetHashCode(_host, StringComparison.Ordinal) * 31) + Port;
#pragma warning restore RS0030
    }

    /// <inheritdoc/>
    public int CompareTo(NodeAddress other)
    {
        int host = string.CompareOrdinal(_host, other._host);
        return host != 0 ? host : Port.CompareTo(other.Port);
    }

    /// <summary>Returns the address as a string, which <see cref="Parse(string, IFormatProvider?)"/> reads.</summary>
    /// <returns>For example <c>127.0.0.1:7400</c> or <c>[::1]:7400</c>; empty for <see cref="None"/>.</returns>
    public override string ToString()
    {
        if (_host is null)
        {
            return string.Empty;
        }

        string port = Port.ToString(CultureInfo.InvariantCulture);
        return _host.Contains(':', StringComparison.Ordinal) ? $"[{_host}]:{port}" : $"{_host}:{port}";
    }

    /// <summary>Returns whether a text is a valid host.</summary>
    internal static bool IsHost(ReadOnlySpan<char> host) =>
        host.Length is > 0 and <= HostLengthLimit && AsciiText.HasOnlyLettersDigitsAnd(host, ".-_:%")
        && (!host.Contains(':') || Ipv6Text.IsAddress(host));
}
