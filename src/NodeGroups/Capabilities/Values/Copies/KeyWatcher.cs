using System.Diagnostics.CodeAnalysis;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Collects the changed keys of one map of shared values for one reader. Repeated changes of a key are
/// coalesced until the reader takes them.</summary>
internal sealed class KeyWatcher(string map, Action<KeyWatcher> unwatch) : Watcher<IReadOnlyList<string>>, IDisposable
{
    private readonly HashSet<string> _isChanged = [];
    private List<string> _changed = [];

    public void Offer(in EntryKey key)
    {
        if (key.Map != map)
        {
            return;
        }

        using (Lock.EnterScope())
        {
            if (_isChanged.Add(key.Key))
            {
                _changed.Add(key.Key);
                Signal();
            }
        }
    }

    public void Dispose() => unwatch(this);

    protected override bool TryTake([NotNullWhen(true)] out IReadOnlyList<string>? change)
    {
        if (_changed.Count == 0)
        {
            change = null;
            return false;
        }

        (change, _changed) = (_changed, []);
        _isChanged.Clear();
        return true;
    }
}
