using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;

namespace NodeGroups.Campaign;

/// <summary>Has a handler and a subscriber that take time, and then use the other workloads of their process, whose rules
/// judge what they send. Neither hangs, and without trouble no call fails, also if their instance stops meanwhile.</summary>
internal sealed class FollowUpWorkload(IServiceProvider services, IHostApplicationLifetime lifetime) : Workload(services)
{
    private static readonly RpcMethod<Order, bool> s_method = RpcMethod.Create<Order, bool>("follow-up");
    private static readonly Topic<Order> s_topic = Topic.Create<Order>("follow-ups");

    /// <summary>Less than a host's time to stop, so that a handler which hangs fails its call before it is abandoned.</summary>
    private static readonly CallOptions s_options = new() { Timeout = TimeSpan.FromSeconds(20) };

    /// <summary>The time in which an order reaches its worker without trouble.</summary>
    private static readonly TimeSpan s_arrival = TimeSpan.FromSeconds(0.2);

    /// <summary>The orders that this process has to place. A queue, so that they run on its host and end with it.</summary>
    private readonly Channel<Order> _orders = Channel.CreateUnbounded<Order>();

    private enum Route
    {
        Call,
        CallAll,
        Message,
    }

    /// <summary>Gets the follow-ups of all processes that have not returned.</summary>
    private List<FollowUp> Running => Shop.Share(static () => new List<FollowUp>());

    /// <summary>Gets when the host of each process has started.</summary>
    private Dictionary<NodeId, TimeSpan> Starts => Shop.Share(static () => new Dictionary<NodeId, TimeSpan>());

    public static void AddTo(IHostApplicationBuilder host, Shop _)
    {
        host.Services.AddNodeGroupsHandler(s_method, (FollowUpWorkload workload, Order order, CancellationToken _) => workload.WorkAsync(order));
        host.Services.AddNodeGroupsSubscriber(
            s_topic, (FollowUpWorkload workload, Rumor<Order> order, CancellationToken _) => workload.WorkAsync(order.Value));
    }

    public override Task OpenAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStarted.Register(() => Starts.Add(Node.Id, Now));
        return Task.CompletedTask;
    }

    public override async Task RunAsync(CancellationToken stopping)
    {
        await foreach (Order order in _orders.Reader.ReadAllAsync(stopping))
        {
            _ = Instance.WatchAsync(() => PlaceAsync(order, stopping), stopping);
        }
    }

    /// <summary>Lets any instance place an order with this one. The last request does so too, so that each stop meets one.</summary>
    public override Task ServeAsync()
    {
        bool isLast = !Instance.IsReady;
        if (Shop.FindReady<FollowUpWorkload>() is { Length: > 0 } callers && (isLast || Referee.Random.Next(4) == 0))
        {
            Referee.Choose(callers)._orders.Writer.TryWrite(new Order(Node.Id, Referee.Choose(Enum.GetValues<Route>())));
        }

        return isLast ? Task.Delay(s_arrival, Clock) : Task.CompletedTask;
    }

    public override void OnKilled(NodeId killed) => Running.RemoveAll(one => one.Instance.Node.Id == killed);

    public override async Task CheckAllAsync()
    {
        Running.RemoveAll(one => one.Instance.IsOutOfTime && Ward.HadTrouble);

        // A change of a service waits for a lost reply until its timeout, which outlasts the rest.
        for (TimeSpan end = Now + TimeSpan.FromMinutes(4); Running.Count > 0 && Now < end;)
        {
            await Referee.Cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }

        if (Running is [var hanging, ..])
        {
            Referee.Report($"{hanging} has not returned.");
        }
    }

    private async Task PlaceAsync(Order order, CancellationToken stopping)
    {
        IGroup group = Instance.Instances;
        TimeSpan placed = Now;
        if (order.Route == Route.Message)
        {
            await Node.All.GossipAsync(s_topic, order, stopping);
        }
        else if (order.Route == Route.CallAll)
        {
            GroupReply<bool> replies = await group.CallAllAsync(s_method, order, s_options, stopping);
            foreach (MemberReply<bool> reply in replies.Where(static reply => reply.Member.Name != Fleet.JobName))
            {
                CheckOutcome(reply.Member, reply.Error, placed);
            }
        }
        else if (group.View.Members.FirstOrDefault(member => member.Id == order.Worker) is { } worker)
        {
            try
            {
                await group.CallAsync(worker, s_method, order, s_options, stopping);
            }
            catch (CallFailedException failure)
            {
                CheckOutcome(worker, failure.Error, placed);
            }
        }
    }

    private void CheckOutcome(Member called, CallError? error, TimeSpan placed)
    {
        // See "Guarantees" in calls.md.
        bool wasStarting = error is { Reason: CallResult.Busy } && placed <= Starts.GetValueOrDefault(called.Id, TimeSpan.MaxValue);
        if (error is not null && !wasStarting && !Ward.HadTrouble)
        {
            Report($"Without trouble, a call of {called.Name} ended with {error} Still running: [{string.Join(", ", Running)}]");
        }
    }

    /// <summary>Takes no token, like code that has committed a change and must announce it.</summary>
    /// <returns>Whether the order was for this process.</returns>
    private async Task<bool> WorkAsync(Order order)
    {
        if (order.Worker != Node.Id)
        {
            return false;
        }

        await Task.Delay(Referee.Draw(0, 3), Clock);

        // Only a stopping instance uses all workloads, which keeps a seed cheap.
        Workload[] others = [.. Instance.Workloads.Except([this])];
        Referee.Random.Shuffle(others);
        foreach (Workload other in Instance.IsReady ? others.Take(1) : others)
        {
            await UseAsync(other, order.Route);
        }

        return true;
    }

    private async Task UseAsync(Workload other, Route route)
    {
        FollowUp followUp = new(Instance, route == Route.Message ? "subscriber" : "handler", Selection.Describe(other.GetType().Name), Now);
        Running.Add(followUp);
        try
        {
            await Instance.FollowUpAsync(other);
        }
        catch (Exception exception) when (exception is InvalidOperationException or OperationCanceledException
            && (Ward.WasKilled(Node.Id) || (Instance.IsOutOfTime && Ward.HadTrouble)))
        {
            // What it uses has stopped without waiting for it.
        }
        catch (Exception exception)
        {
            Referee.Report($"{followUp} has failed: {exception}");
        }

        Running.Remove(followUp);
    }

    private sealed record Order(NodeId Worker, Route Route);

    private sealed record FollowUp(ShopInstance Instance, string Code, string Workload, TimeSpan Start)
    {
        public override string ToString() => $"The use of '{Workload}' by a {Code} of {Instance} at {Start}";
    }
}
