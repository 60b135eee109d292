using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>Holds and synchronizes this node's shared values of one group, for as long as the node is a member.
/// Thread-safe.</summary>
internal sealed class GroupValues : IDisposable
{
    private static readonly TimeSpan s_firstCopyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_advancingCopyTimeout = TimeSpan.FromMinutes(5);

    private readonly NodeContext _context;
    private readonly ValueRepair _repair;
    private readonly CancellationTokenSource _closed = new();
    private readonly bool _hasStore;
    private readonly ulong _era;

    public GroupValues(
        NodeContext context, GroupState group, IValueStore? store, ValueDiagnostics diagnostics, ulong era)
    {
        _context = context;
        _hasStore = store is not null;
        _era = era;
        Copy = new ValueCopy(group.Name, store, diagnostics);
        Peers = new ValuePeers(context, group, diagnostics);
        Intake = new ValueIntake(Copy, group.Name == GroupName.All ? new MemberTagTable(context, Copy) : null);
        _repair = new ValueRepair(Peers, Copy, Intake);
        Server = new ValueServer(Peers, Copy, Intake);
    }

    public ValueCopy Copy { get; }

    public TimeProvider Time => _context.Options.TimeProvider;

    public ValueServer Server { get; }

    public ValuePeers Peers { get; }

    public ValueIntake Intake { get; }

    public ValueGossip Gossip => LazyInitializer.EnsureInitialized(ref field, () => new ValueGossip(Peers, Copy));

    /// <summary>Fetches the first copy of the values in the background, and then keeps it in sync with the other
    /// members.</summary>
    public void Start()
    {
        CancellationToken closed = _closed.Token;
        Peers.Group.Changed = _repair.OnViewChanged;
        bool hasFirstCopy = false;
        _context.Loops.Start("comparing shared values", KeepInStepAsync, closed);

        async Task KeepInStepAsync()
        {
            if (!hasFirstCopy)
            {
                await new FirstCopy(Peers, Copy, Intake).RunAsync(closed).ConfigureAwait(false);
                Copy.OnFirstCopy(_era);
                hasFirstCopy = true;
            }

            await _repair.RunAsync(closed).ConfigureAwait(false);
        }
    }

    /// <summary>Waits for the first copy while the transfer makes progress, up to five minutes. Logs a warning on
    /// timeout.</summary>
    public Task WaitForFirstCopyAsync(CancellationToken cancellationToken) =>
        WaitForFirstCopyAsync(s_advancingCopyTimeout, cancellationToken);

    /// <summary>Waits up to five seconds for the first copy. Logs a warning on timeout.</summary>
    public Task WaitBrieflyForFirstCopyAsync(CancellationToken cancellationToken) =>
        WaitForFirstCopyAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>Writes a key locally, gossips the write, and waits for its acknowledgement.</summary>
    /// <param name="map">The map's name, which is valid.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value's JSON; null for a removal.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <exception cref="ArgumentException">The key or the value is not within its limit.</exception>
    /// <exception cref="ValuesFullException">The group is full.</exception>
    /// <exception cref="InvalidOperationException">This node has left the group.</exception>
    public async Task<WriteOutcome> WriteAsync(
        string map, string key, byte[]? value, CancellationToken cancellationToken)
    {
        ThrowIfInvalid(key, value);
        _context.ThrowIfStopped();
        cancellationToken.ThrowIfCancellationRequested();
        ValueEntry entry =
            Copy.Write(new EntryKey(map, key), value, _context.Id, _context.Options.TimeProvider.GetUtcNow());
        Gossip.Send(entry);
        WriteOutcome outcome = await new WriteAckWaiter(Peers, Copy, entry).RunAsync(_hasStore, cancellationToken)
            .ConfigureAwait(false);
        Copy.Report.OnWritten(outcome.Result);
        return outcome;
    }

    /// <summary>Hands all entries over to a member that stays in the group, or logs their possible loss.</summary>
    public async Task HandOverAsync(ShutdownBudget budget)
    {
        Server.OnLeaving(true);
        if (Copy.Read(static table => table.Newest) == 0)
        {
            return;
        }

        // The store takes no entries before the first copy.
        ValueHandOver handOver = new(Peers, Copy, Intake);
        TimeSpan limit = budget.TimeLeftFor(ShutdownStep.Values) ?? TimeSpan.Zero;
        if (!await handOver.RunAsync(limit, budget.Overtime, budget.HostTimeout).ConfigureAwait(false)
            && !(_hasStore && Copy.HasFirstCopy))
        {
            handOver.ReportLoss();
        }
    }

    public void Dispose()
    {
        Peers.Group.Changed = null;
        Copy.Close();
        Background.Cancel(_closed);
    }

    private async Task WaitForFirstCopyAsync(TimeSpan whileAdvancing, CancellationToken cancellationToken)
    {
        long started = Time.GetTimestamp();
        do
        {
            try
            {
                await Copy.Settled.WaitAsync(s_firstCopyTimeout, Time, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (TimeoutException)
            {
                // The transfer may still be making progress.
            }
        }
        while (Peers.IsCopying && Time.GetElapsedTime(started) < whileAdvancing);

        ValueLog.CopyIsSlow(Copy.Report.Logger, Copy.Group);
    }

    private void ThrowIfInvalid(string key, byte[]? value)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        int keyBytes = Utf8Text.CountBytes(key);
        if (keyBytes is < 0 or > ValueLimits.KeyBytes)
        {
            throw new ArgumentException(
                keyBytes < 0
                    ? "The key is not valid Unicode, because it contains an unpaired surrogate."
                    : $"The key has {keyBytes} bytes in UTF-8; at most {ValueLimits.KeyBytes} are allowed.",
                nameof(key));
        }

        int frameCapacity = _context.Runtime.PayloadLimit - EntryWire.MessageBytes;
        if (value?.Length > Math.Min(ValueLimits.ValueBytes, frameCapacity))
        {
            string limit = frameCapacity < ValueLimits.ValueBytes
                ? $"{frameCapacity} fit in a frame (Transport.FrameBytes)"
                : $"{ValueLimits.ValueBytes} (32 KiB) are allowed";
            throw new ArgumentException(
                $"The value has {value.Length} bytes of JSON, but at most {limit}.", nameof(value));
        }
    }
}
