using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Protocol;

namespace NodeGroups.Campaign;

/// <summary>Calls members in each way. A call ends by its deadline with the right answer, runs at most once on a node,
/// and its outcome tells the truth about the handler. A call of any member runs on at most one node, unless it is
/// idempotent.</summary>
internal sealed class CallWorkload(IServiceProvider services) : Workload(services)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);
    private static readonly CallOptions s_options = new() { Timeout = s_timeout };

    /// <summary>What timers may add, as they round up.</summary>
    private static readonly TimeSpan s_slack = TimeSpan.FromMilliseconds(50);

    /// <summary>The time after which a request can no longer be on its way.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromMinutes(5);

    private static readonly RpcMethod<Request, Answer> s_echo = RpcMethod.Create<Request, Answer>("calls.echo");

    private enum Behaviour
    {
        Answer,
        Throw,
        Hang,
    }

    /// <summary>Gets the requests that are under way or were lately, by their numbers.</summary>
    private Dictionary<long, CallRecord> Calls => Shop.Share(static () => new Dictionary<long, CallRecord>());

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsHandler(
        s_echo, (CallWorkload workload, Request request, CancellationToken stop) => workload.HandleAsync(request, stop));

    /// <summary>Lets some calls start and end while all is calm.</summary>
    public override Task CheckAllAsync() => Referee.Cluster.DelayAsync(TimeSpan.FromSeconds(25));

    public override Task RunAsync(CancellationToken stopping) => RepeatAsync(ActAsync, stopping);

    private Request CreateRequest()
    {
        Behaviour behaviour = Referee.Random.Next(20) switch
        {
            0 => Behaviour.Throw,
            1 => Behaviour.Hang,
            _ => Behaviour.Answer,
        };
        Request request = new(Referee.NextNumber(), behaviour, Referee.Random.Next(3) * Referee.Random.Next(300));
        Calls.Add(request.Number, new CallRecord());
        _ = ForgetAsync(request.Number);
        return request;
    }

    private async Task ActAsync(CancellationToken stopping)
    {
        Request request = CreateRequest();
        TimeSpan started = Now;
        await (Referee.Random.Next(8) switch
        {
            0 => CallAllAsync(request, started, stopping),
            1 => CallQuorumAsync(request, started, stopping),
            2 => CallAnyInBurstAsync(request, started, stopping),
            3 => GossipCallAsync(request with { Behaviour = Behaviour.Answer }, started, stopping),
            _ => CallOneAsync(request, started, stopping),
        });
    }

    private async Task ForgetAsync(long number)
    {
        await Task.Delay(s_memory, Referee.Cluster.Clock);
        Calls.Remove(number);
    }

    private async Task CallOneAsync(Request request, TimeSpan started, CancellationToken stopping)
    {
        Member member = Referee.Choose(Instance.Instances.View.Members);
        try
        {
            CheckAnswer(request, member.Id, await Instance.Instances.CallAsync(member, s_echo, request, s_options, stopping));
        }
        catch (CallFailedException failure)
        {
            CheckError(request, member.Id, failure.Error, started);
        }

        CheckDeadline(started);
    }

    /// <summary>Makes enough calls that a fault probably hits a member while it runs one.</summary>
    private Task CallAnyInBurstAsync(Request first, TimeSpan started, CancellationToken stopping)
    {
        Request[] requests = [first, .. Enumerable.Range(0, 7).Select(_ => CreateRequest())];
        return Task.WhenAll(requests.Select(request => CallAnyAsync(request, started, stopping)));
    }

    private async Task CallAnyAsync(Request request, TimeSpan started, CancellationToken stopping)
    {
        CallOptions options = s_options with { IsIdempotent = request.Number % 4 == 0 };
        Calls[request.Number].IsForOneNode = !options.IsIdempotent;
        try
        {
            Answer answer = await Instance.Instances.CallAnyAsync(s_echo, request, options, stopping);
            CheckAnswer(request, answer.Node, answer);
        }
        catch (CallFailedException failure)
        {
            CheckError(request, failure.Node, failure.Error, started);
        }

        CheckDeadline(started);
        if (Referee.IsCalmSince(started) && Calls.GetValueOrDefault(request.Number) is { Handled.Count: not 1 })
        {
            Report($"Without a fault, the call {request.Number} of any member did not run exactly once.");
        }
    }

    private async Task CallAllAsync(Request request, TimeSpan started, CancellationToken stopping)
    {
        int members = Instance.Instances.View.Members.Count;
        GroupReply<Answer> replies = await Instance.Instances.CallAllAsync(s_echo, request, s_options, stopping);
        if (replies.DistinctBy(static reply => reply.Member.Id).Count() != members || replies.Count != members)
        {
            Report($"The call {request.Number} of {members} members has {replies.Count} outcomes.");
        }

        CheckReplies(request, replies, started);
    }

    private async Task CallQuorumAsync(Request request, TimeSpan started, CancellationToken stopping)
    {
        int quorum = 1 + (Instance.Instances.View.Members.Count / 2);
        GroupReply<Answer> replies =
            await Instance.Instances.CallAllAsync(s_echo, request, s_options with { Quorum = quorum }, stopping);
        if (Referee.IsCalmSince(started) && request.Behaviour == Behaviour.Answer && replies.RepliedCount < quorum)
        {
            Report($"The call {request.Number} ended with {replies.RepliedCount} of {quorum} replies.");
        }

        CheckReplies(request, replies.Where(static reply => reply.Status != ReplyStatus.Abandoned), started);
    }

    private async Task GossipCallAsync(Request request, TimeSpan started, CancellationToken stopping)
    {
        IReadOnlyList<Member> members = Instance.Instances.View.Members;
        await Instance.Instances.GossipCallAsync(s_echo, request, stopping);
        await Task.Delay(TimeSpan.FromSeconds(20), Clock, stopping);
        if (Referee.IsCalmSince(started) && Calls.GetValueOrDefault(request.Number) is { } call
            && !members.All(member => call.Handled.Contains(member.Id)))
        {
            Report($"The gossiped call {request.Number} ran on {call.Handled.Count} of {members.Count} members.");
        }
    }

    private void CheckReplies(Request request, IEnumerable<MemberReply<Answer>> replies, TimeSpan started)
    {
        foreach (MemberReply<Answer> reply in replies)
        {
            if (reply.Error is { } error)
            {
                CheckError(request, reply.Member.Id, error, started);
            }
            else
            {
                CheckAnswer(request, reply.Member.Id, reply.Value);
            }
        }

        CheckDeadline(started);
    }

    private void CheckAnswer(Request request, NodeId called, Answer answer)
    {
        if (answer != new Answer(request.Number, called) || request.Behaviour != Behaviour.Answer)
        {
            Report($"{request} to {called} got {answer}.");
        }
    }

    private void CheckError(Request request, NodeId called, CallError error, TimeSpan started)
    {
        bool isAsked = request.Behaviour switch
        {
            Behaviour.Throw => error.Reason == CallResult.HandlerFailed,
            Behaviour.Hang => error.Status == ReplyStatus.TimedOut,
            _ => false,
        };
        if (!isAsked && Referee.IsCalmSince(started))
        {
            Report($"Without a fault, {request} to {called} ended with {error}");
        }

        if (error.Status == ReplyStatus.TimedOut && Now - started < s_timeout)
        {
            Report($"{request} timed out after {Now - started}.");
        }

        if (error is { Status: ReplyStatus.Faulted, Reason: not (CallResult.HandlerFailed or CallResult.Replied) }
            && Calls.GetValueOrDefault(request.Number) is { } call)
        {
            call.Refused.Add(called);
            CheckRefusal(request, call, called);
        }
    }

    private void CheckRefusal(Request request, CallRecord call, NodeId called)
    {
        if (call.Refused.Contains(called) && call.Handled.Contains(called))
        {
            Report($"{request} has run on {called}, but its caller was told that it has not.");
        }
    }

    private void CheckDeadline(TimeSpan started)
    {
        if (Now - started > s_timeout + s_slack && !Referee.WasPausedSince(Node.Name, started))
        {
            Report($"A call took {Now - started}, longer than its deadline.");
        }
    }

    private async Task<Answer> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (Calls.GetValueOrDefault(request.Number) is { } call)
        {
            if (!call.Handled.Add(Node.Id))
            {
                Report($"{request} ran twice.");
            }

            if (call is { IsForOneNode: true, Handled.Count: > 1 })
            {
                Report($"{request} to any member ran on {call.Handled.Count} members.");
            }

            CheckRefusal(request, call, Node.Id);
        }

        TimeSpan started = Now;
        TimeSpan time = request.Behaviour == Behaviour.Hang ? 3 * s_timeout : TimeSpan.FromMilliseconds(request.Work);
        await Task.Delay(time, Clock, cancellationToken);
        if (request.Behaviour == Behaviour.Hang && !Referee.WasPausedSince(Node.Name, started))
        {
            Report($"The handler of {request} was not cancelled at its deadline.");
        }

        return request.Behaviour == Behaviour.Answer
            ? new Answer(request.Number, Node.Id)
            : throw new InvalidOperationException("The request asked for this.");
    }

    /// <summary>A request, whose handler works for some milliseconds.</summary>
    private sealed record Request(long Number, Behaviour Behaviour, int Work);

    private sealed record Answer(long Number, NodeId Node);
}
