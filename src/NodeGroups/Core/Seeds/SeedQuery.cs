using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Queries one seed source again and again, and keeps its last good answer.</summary>
internal sealed class SeedQuery(ISeedSource source, TimeProvider time, ILogger logger)
{
    /// <summary>The number of calls that may run at a time: a source can ignore its token.</summary>
    private const int RunningLimit = 4;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);
    private int _running;

    /// <summary>Gets the addresses last found.</summary>
    public IReadOnlyList<NodeAddress> Found { get; private set; } = [];

    /// <summary>Gets the addresses that the last call has listed; null if it has failed, or none has ended yet.</summary>
    public IReadOnlyList<NodeAddress>? Listed { get; private set; }

    /// <summary>Gets why the last call found nothing; null if it did.</summary>
    public string? Problem { get; private set; }

    /// <summary>Queries the source once. Throws only if <paramref name="stopped"/> is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopped)
    {
        string? problem = null;
        IReadOnlyList<NodeAddress>? listed = null;
        try
        {
            IReadOnlyList<NodeAddress> found = await FindAsync(stopped).ConfigureAwait(false);
            if (found is null or { Count: 0 })
            {
                problem = "It found no address.";
                listed = [];
            }
            else if (found.All(NodeOptionsValidator.IsSeed))
            {
                Found = listed = [.. found];
            }
            else
            {
                problem = "It found an address without a host or port.";
            }
        }
        catch (OperationCanceledException) when (!stopped.IsCancellationRequested)
        {
            problem = $"It did not answer within {s_limit.TotalSeconds} s.";
        }
        catch (Exception exception) when (!stopped.IsCancellationRequested)
        {
            problem = ExceptionText.Describe(exception);

            // Like a name that does not exist: before the first start, nothing may have written the file.
            if (source is SeedFile && exception is FileNotFoundException)
            {
                listed = [];
            }
        }

        if (problem is not null && problem != Problem)
        {
            string name = source is SeedFolderEntry ? nameof(NodeOptions.SeedsFolder) : ExceptionText.NameOf(source.GetType());
            NodeLog.NoSeedsFound(logger, name, problem);
        }

        Problem = problem;
        Listed = listed;
    }

    /// <exception cref="OperationCanceledException">The source did not answer in time, or the node stopped.</exception>
    private async Task<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken stopped)
    {
        using CancellationTokenSource late = new(s_limit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stopped);
        CancellationToken token = either.Token;
        if (Interlocked.Increment(ref _running) > RunningLimit)
        {
            Interlocked.Decrement(ref _running);
            throw new OperationCanceledException();
        }

        // On another thread, as it may block.
        Task<IReadOnlyList<NodeAddress>> answer = Background.Run(async () =>
        {
            try
            {
                return await source.FindAsync(token).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref _running);
            }
        });
        return await answer.WaitAsync(token).ConfigureAwait(false);
    }
}
