using System.Collections.Concurrent;
using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Places orders, and follows each until all copies and clients have what its handlers have sent.</summary>
internal sealed class OrderLoad(LoadBalancer balancer, IReadOnlyList<ReconnectingClient> clients, Action<string> report, CancellationToken end)
{
    /// <summary>The checks after which something counts as lost. They outlast every repair on a healthy network.</summary>
    private const int Attempts = 100;

    /// <summary>A fifth of a handler's time, so that every stop meets several.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentQueue<Task> _orders = [];

    public int Orders => _orders.Count;

    public async Task RunAsync(Task until)
    {
        while (!until.IsCompleted)
        {
            _orders.Enqueue(PlaceAsync(Orders + 1));
            await Task.Delay(s_pause, end);
        }

        await SettleAsync();
    }

    /// <summary>Waits until the orders so far are checked and all clients are connected. Further orders are placed meanwhile.</summary>
    public Task SettleAsync() => Task.WhenAll(
    [
        .. _orders,
        .. clients.Select(client => ExpectAsync(() => client.IsConnected, $"{client.Name} has not reconnected.")),
    ]);

    private async Task PlaceAsync(int order)
    {
        try
        {
            IReadOnlyList<RecipeInstance> readers = balancer.Serving;
            await Task.WhenAll(
                from reader in readers
                from writer in balancer.Latest
                select balancer.GetAsync(reader, $"/fill/{order}-{writer.Name}", end));
            string replies = await balancer.GetFromAnyAsync($"/order/{order}", end);
            foreach (RecipeInstance missing in readers.Intersect(balancer.Serving).Where(one => !HasOutcome(replies, one)))
            {
                report($"The call of the order {order} has left out {missing.Name}.");
            }

            await Task.WhenAll(replies.Split('\n').Select(reply => CheckAsync(order, reply, readers)));
        }
        catch (RecipeFailedException failure)
        {
            report(failure.Message);
        }

        static bool HasOutcome(string replies, RecipeInstance member) => replies.Split(' ', ':', '\n').Contains(member.Name);
    }

    private Task CheckAsync(int order, string reply, IReadOnlyList<RecipeInstance> readers)
    {
        if (reply.Split(' ') is not ["done", var writer, var numberText, var timeText])
        {
            report($"The call of the order {order} has failed on {reply}");
            return Task.CompletedTask;
        }

        long number = long.Parse(numberText, CultureInfo.InvariantCulture);
        DateTimeOffset sent = DateTimeOffset.Parse(timeText, CultureInfo.InvariantCulture);
        return Task.WhenAll(
        [
            .. readers.Select(reader => AwaitNoProblemAsync(() => FindStaleAsync(reader, $"{order}-{writer}"))),
            .. clients.Select(client => ExpectAsync(
                () => !client.Lacks(writer, number, sent), $"{client.Name} lacks the message {number}, which {writer} sent at {sent:HH:mm:ss.fff}.")),
        ]);
    }

    private async Task<string?> FindStaleAsync(RecipeInstance reader, string row) =>
        balancer.Serving.Contains(reader) && await balancer.GetAsync(reader, $"/stale/{row}", end) is { Length: > 0 } copies
            ? $"On {reader.Name}, the row {row} is stale in {copies}."
            : null;

    private Task ExpectAsync(Func<bool> holds, string problem) => AwaitNoProblemAsync(() => Task.FromResult(holds() ? null : problem));

    private async Task AwaitNoProblemAsync(Func<Task<string?>> find)
    {
        for (int attempt = 1; await find() is { } problem; attempt++)
        {
            if (attempt == Attempts)
            {
                report(problem);
                return;
            }

            await Task.Delay(s_pause, end);
        }
    }
}
