using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Gossips this node's writes of a group's shared values, and the node tags that travel as such values. While
/// a message waits for slow members, later writes are coalesced, so only the last write of each key is sent.
/// Thread-safe.</summary>
internal sealed class ValueGossip(ValuePeers peers, ValueCopy copy)
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<EntryKey, ValueEntry> _waiting = [];
    private bool _isSending;
    private volatile Task _sent = Task.CompletedTask;

    /// <summary>Gets a task that completes when the writes so far are published.</summary>
    public Task Sent => _sent;

    public void Send(params ReadOnlySpan<ValueEntry> entries)
    {
        lock (_lock)
        {
            foreach (ValueEntry entry in entries)
            {
                if (!_waiting.TryGetValue(entry.Key, out ValueEntry? earlier) || entry.Beats(earlier))
                {
                    _waiting[entry.Key] = entry;
                }
            }

            if (_isSending)
            {
                return;
            }

            _isSending = true;
        }

        _sent = peers.Context.Loops.RunAsync("sending shared values", SendAllAsync, CancellationToken.None);
    }

    private async Task SendAllAsync()
    {
        while (TakeAll() is { } entries)
        {
            for (int sent = 0; sent < entries.Length;)
            {
                List<ValueEntry> batch =
                    EntryWire.TakeFitting(entries.Skip(sent), EntryWire.SizeOf, peers.BatchBytes, out _);
                await SendAsync(batch).ConfigureAwait(false);
                sent += batch.Count;
            }
        }
    }

    /// <returns>The waiting entries; null if there are none, which ends the sending.</returns>
    private ValueEntry[]? TakeAll()
    {
        lock (_lock)
        {
            _isSending = _waiting.Count > 0;
            ValueEntry[]? entries = _isSending ? [.. _waiting.Values] : null;
            _waiting.Clear();
            return entries;
        }
    }

    private async Task SendAsync(List<ValueEntry> entries)
    {
        // A node that is alone need not gossip, because it compares entries with the first member that appears.
        bool isAlone = peers.Group.View.Members.Count < 2
            && !peers.Context.Groups.Running.View.Members.Any(static member => member.IsDraining);
        if (isAlone || peers.Context.Node.Groups.Find(copy.Group) is not { } group)
        {
            return;
        }

        try
        {
            await group.GossipCallAsync(ValueMethods.Merge, new MergeRequest(copy.Group, entries))
                .ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            ValueLog.GossipFailed(copy.Report.Logger, copy.Group, exception.Message);
        }
    }
}
