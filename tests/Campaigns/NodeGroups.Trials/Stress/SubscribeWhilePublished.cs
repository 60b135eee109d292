using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Subscribes to a topic while its first messages arrive.</summary>
internal static class SubscribeWhilePublished
{
    private const int Messages = 300;

    public static StressCase Case { get; } = new(
        "subscribe-while-published",
        "The first subscription of a topic must get every message, or count it, whenever it comes.",
        RunAsync);

    private static async Task<string> RunAsync(TimeSpan time)
    {
        (Node first, IGroup from) = await HeldGroups.StartAsync();
        (Node second, IGroup to) = await HeldGroups.StartAsync(first);
        await from.WaitForMembersAsync(2, CancellationToken.None);
        using CancellationTokenSource over = new(time);
        int topics = 0;
        while (!over.IsCancellationRequested)
        {
            Topic<int> topic = Topic.Create<int>($"new.{++topics}");
            Task published = Task.Run(
                () => Task.WhenAll(Enumerable.Range(0, Messages).Select(
                    i => HeldGroups.PublishAsync(from, topic, i, CancellationToken.None))),
                CancellationToken.None);
            Thread.SpinWait(topics * 977 % 50_000);
            await using ISubscription<int> subscription = to.Subscribe(topic, HeldGroups.SmallBuffer);
            await ReadAllAsync(subscription, topics);
            await published;
        }

        await second.DisposeAsync();
        await first.DisposeAsync();
        return string.Create(CultureInfo.InvariantCulture, $"{topics:N0} topics.");
    }

    private static async Task ReadAllAsync(ISubscription<int> subscription, int topics)
    {
        int seen = 0;
        using CancellationTokenSource patience = new(HeldGroups.Patience);
        try
        {
            await foreach (Rumor<int> rumor in subscription.WithCancellation(patience.Token))
            {
                if (++seen + subscription.Dropped == Messages)
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            throw new StressFailedException(
                $"of {Messages} messages {seen} came and {subscription.Dropped} were counted as dropped, "
                + $"at topic {topics}.");
        }
    }
}
