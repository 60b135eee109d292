using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>While this instance rejects the latest write of a shared setting, publishes the last accepted write as a
/// fallback, so that starting instances can use it too. Not thread-safe.</summary>
internal sealed class FallbackKeeper(NodeContext context, GroupValues values, string applicationName)
{
    private static readonly byte[] s_noValue = "null"u8.ToArray();

    private readonly ulong _application = new EntryKey(SettingFallback.Map, applicationName).Hash;

    /// <summary>The current writes that this instance has rejected, and whether it has since withdrawn each
    /// rejection.</summary>
    private readonly Dictionary<SharedSetting, bool> _isWithdrawn = [];
    private HashSet<SettingFallback> _known = [];

    /// <summary>Returns whether other instances have added or removed fallbacks since <see cref="Update"/>.</summary>
    public bool HasUpdates(SettingMaps maps) => !_known.SetEquals(maps.Fallbacks);

    /// <summary>Returns whether an instance of this application has vetoed a write.</summary>
    public bool IsVetoed(SettingMaps maps, SharedSetting setting) =>
        maps.RefusalsOf(setting).Any(fallback => fallback.VetoedBy == _application);

    public void Update(SettingMaps maps, SettingOutcome outcome)
    {
        _known = [.. maps.Fallbacks];

        // An incomplete set of settings can be invalid although the complete set is valid.
        if (!values.Copy.HasFirstCopy)
        {
            return;
        }

        // Add new fallbacks before removing old ones, so that a key always has a fallback.
        AddRefusals(maps, outcome);
        WithdrawRefusals(maps, outcome);
        foreach (SettingFallback fallback in maps.Fallbacks)
        {
            // A fallback can arrive before its write, so only a later write makes it outdated.
            if (maps.FindLatest(fallback) is { } present
                ? fallback.RefusedStamp < present.Entry.Stamp
                : fallback.RefusedStamp <= values.Copy.PrunedStamp)
            {
                Remove(fallback);
            }
        }
    }

    private void AddRefusals(SettingMaps maps, SettingOutcome outcome)
    {
        foreach (SharedSetting setting in SharedSetting.InOrder(maps.Latest.Where(outcome.Rejected.ContainsKey)))
        {
            ValueEntry? kept = outcome.Applied.Find(setting.Key)?.Entry;
            SettingFallback fallback = new(
                setting.Entry.Key.Hash,
                setting.Entry.Stamp,
                kept?.Stamp ?? 0,
                HasValue: kept is { IsTombstone: false },
                VetoedBy: outcome.Rejected[setting].IsVeto ? _application : 0);
            _isWithdrawn.TryAdd(setting, false);
            if (_known.Add(fallback))
            {
                Write(fallback, kept?.Value ?? s_noValue);
            }
        }
    }

    /// <summary>Removes the fallbacks of writes that other changes have made valid. An application that still rejects a
    /// write adds its fallback again. Each rejection is withdrawn only once, so that two applications cannot alternate
    /// forever.</summary>
    private void WithdrawRefusals(SettingMaps maps, SettingOutcome outcome)
    {
        foreach ((SharedSetting setting, bool isWithdrawn) in _isWithdrawn.ToArray())
        {
            if (maps.Find(setting.Key) != setting)
            {
                _isWithdrawn.Remove(setting);
            }
            else if (!isWithdrawn && outcome.Applied.Contains(setting))
            {
                _isWithdrawn[setting] = true;
                foreach (SettingFallback fallback in maps.RefusalsOf(setting))
                {
                    Remove(fallback);
                }
            }
        }
    }

    private void Remove(SettingFallback fallback)
    {
        _known.Remove(fallback);
        if (values.Copy.Find(fallback.Name) is { IsTombstone: false })
        {
            Write(fallback, value: null);
        }
    }

    private void Write(SettingFallback fallback, byte[]? value)
    {
        try
        {
            DateTimeOffset now = context.Options.TimeProvider.GetUtcNow();
            values.Gossip.Send(values.Copy.Write(fallback.Name, value, context.Id, now));
        }
        catch (InvalidOperationException)
        {
            // The node is shutting down, or the group is full, which a metric counts. The next change retries.
        }
    }
}
