using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Disposes subscriptions at the moment in which they fall behind.</summary>
internal static class DisposeWhileBehind
{
    private static readonly Topic<int> s_numbers = Topic.Create<int>("numbers");

    public static StressCase Case { get; } = new(
        "dispose-while-behind",
        "A disposed subscription must not hold publishers back.",
        RunAsync);

    private static async Task<string> RunAsync(TimeSpan time)
    {
        (Node node, IGroup group) = await HeldGroups.StartAsync();
        using CancellationTokenSource over = new(time);
        int subscribed = 0;
        await HeldGroups.RunAllAsync(
            () => PublishAsync(group, over.Token),
            () => PublishAsync(group, over.Token),
            () => Task.FromResult(subscribed = Subscribe(group, over.Token)));

        // No subscription is left, so nothing may hold this back.
        await HeldGroups.PublishAsync(group, s_numbers, 0, CancellationToken.None);
        await node.DisposeAsync();
        return string.Create(CultureInfo.InvariantCulture, $"{subscribed:N0} subscriptions.");
    }

    private static async Task PublishAsync(IGroup group, CancellationToken cancellationToken)
    {
        for (int i = 0; ; i++)
        {
            await HeldGroups.PublishAsync(group, s_numbers, i, cancellationToken);
        }
    }

    private static int Subscribe(IGroup group, CancellationToken cancellationToken)
    {
        int subscribed = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            ISubscription<int> subscription = group.Subscribe(s_numbers, HeldGroups.SmallBuffer);
            Thread.SpinWait(subscribed++ * 31 % 2_000);
            subscription.DisposeAsync().AsTask().Wait(CancellationToken.None);
        }

        return subscribed;
    }
}
