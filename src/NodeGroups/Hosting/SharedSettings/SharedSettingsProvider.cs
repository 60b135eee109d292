using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace NodeGroups.Values;

/// <summary>Shows shared settings to the application's configuration. Any thread may read, one at a time may change
/// them.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A configuration disposes providers that it then builds again.")]
internal sealed class SharedSettingsProvider : IConfigurationSource, IConfigurationProvider
{
    private volatile IReadOnlyDictionary<string, string?> _data = new Dictionary<string, string?>();
    private volatile Trial? _trial;
    private CancellationTokenSource _changed = new();

    private IReadOnlyDictionary<string, string?> Data =>
        _trial is { } trial && trial.Thread == Environment.CurrentManagedThreadId ? trial.Data : _data;

    /// <summary>Runs a function that sees other settings than all other threads do. So a request never meets a wrong
    /// value, not even for the moment in which it is checked.</summary>
    public T Pretend<T>(IReadOnlyDictionary<string, string?> data, Func<T> read)
    {
        _trial = new Trial(Environment.CurrentManagedThreadId, data);
        try
        {
            return read();
        }
        finally
        {
            _trial = null;
        }
    }

    /// <summary>Replaces the settings, and reloads the configuration.</summary>
    /// <returns>The first exception of those who follow the configuration; null for none.</returns>
    public Exception? Publish(IReadOnlyDictionary<string, string?> data)
    {
        _data = data;
        try
        {
            Interlocked.Exchange(ref _changed, new CancellationTokenSource()).Cancel();
            return null;
        }
        catch (AggregateException exception)
        {
            return exception.Flatten().InnerExceptions is [Exception first, ..] ? first : exception;
        }
    }

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    public bool TryGet(string key, out string? value) => Data.TryGetValue(key, out value);

    public IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
    {
        int start = parentPath is null ? 0 : parentPath.Length + 1;
        List<string> keys = [];
        foreach (string path in Data.Keys)
        {
            if (parentPath is null || (path.Length >= start && SharedSections.IsWithin(path, parentPath)))
            {
                int end = path.IndexOf(':', start);
                keys.Add(end < 0 ? path[start..] : path[start..end]);
            }
        }

        // The last provider decides the order of all keys, and arrays are bound in that order.
        return earlierKeys.Concat(keys).OrderBy(IndexOf).ThenBy(static key => key, StringComparer.OrdinalIgnoreCase);
    }

    public IChangeToken GetReloadToken() => new CancellationChangeToken(Volatile.Read(ref _changed).Token);

    /// <summary>Does nothing: the other providers keep what the application assigns, below the shared
    /// settings.</summary>
    public void Set(string key, string? value)
    {
    }

    /// <summary>Does nothing: the settings are always current.</summary>
    public void Load()
    {
    }

    /// <summary>Returns the name that <c>GetDebugView</c> shows as the origin of a setting.</summary>
    public override string ToString() => "NodeGroups shared configuration";

    private static long IndexOf(string key) =>
        int.TryParse(key, CultureInfo.InvariantCulture, out int index) ? index : long.MaxValue;

    private sealed record Trial(int Thread, IReadOnlyDictionary<string, string?> Data);
}
