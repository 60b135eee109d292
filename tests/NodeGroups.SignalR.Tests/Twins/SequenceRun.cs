using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>Makes the calls of one sequence in a deployment, and describes all that follows from them.</summary>
/// <param name="deployment">The instances.</param>
/// <param name="comparesOrder">Whether the order of each caller's messages is part of the description.</param>
internal sealed class SequenceRun(Deployment deployment, bool comparesOrder) : IAsyncDisposable
{
    private readonly List<PipeClient> _clients = [];
    private int _step;

    /// <summary>Returns the client of an open connection.</summary>
    public PipeClient? Find(string? connectionId) =>
        _clients.Find(client => client.Connect.ConnectionId == connectionId);

    /// <summary>Returns whether the invoked client is connected to another instance than the caller's.</summary>
    public bool IsRemote(Invoke invoke) => Find(invoke.ConnectionId) is not null && MayLeave(invoke);

    /// <summary>Returns whether another instance may have a receiver, for all that the sender knows.</summary>
    public bool MayLeave(Message message) => message switch
    {
        Send { To: Audience.All or Audience.AllExcept } => true,
        Send { To: Audience.Group or Audience.GroupExcept or Audience.User } send => send.Name is not null,
        Send { To: Audience.Groups or Audience.Users, List: { } names } => names.Any(static name => name is not null),
        _ => message.NamedConnections.Any(id => id is not null && !IsLocal(id, message.Caller)),
    };

    /// <returns>A line for the outcome of each call, and for each message that a client has received.</returns>
    public async Task<List<string>> RunStepAsync(Call[] calls)
    {
        // A farewell comes from the instance of its client.
        int[] senders = [.. calls.Select(SenderOf).Distinct()];

        // The callers run in parallel, and each starts all its calls before it awaits one.
        string[][] outcomes = await Task.WhenAll(calls
            .GroupBy(static call => call.Caller)
            .Select(own => Task.Run(() => Task.WhenAll(own.Select(DescribeOutcomeAsync)))));
        List<string> lines = [.. outcomes.SelectMany(static outcome => outcome)];

        await deployment.SendMarkersAsync(++_step, senders, [.. _clients]);
        foreach (PipeClient client in _clients)
        {
            List<Received> messages = await client.ReadStepAsync(_step, deployment.CountMarkers(client));
            lines.AddRange(messages
                .OrderBy(message => comparesOrder ? message.Caller : message.Number)
                .Select(message => $"{client.Connect.ConnectionId} receives {message}"));
            if (!client.IsOpen)
            {
                lines.Add($"{client.Connect.ConnectionId} is closed");
            }
        }

        _clients.RemoveAll(static client => !client.IsOpen);
        return lines;
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_clients.Select(static client => client.DisconnectAsync(hasFarewell: false)));

    private static object?[] ArgumentsOf(Message message) =>
        [message.Caller, message.Number, Payloads.ValueOf(message.Payload)];

    private static IClientProxy Address(IHubClients clients, Audience audience, string name, string[] list) =>
        audience switch
        {
            Audience.AllExcept => clients.AllExcept(list),
            Audience.Client => clients.Client(name),
            Audience.Clients => clients.Clients(list),
            Audience.Group => clients.Group(name),
            Audience.GroupExcept => clients.GroupExcept(name, list),
            Audience.Groups => clients.Groups(list),
            Audience.User => clients.User(name),
            Audience.Users => clients.Users(list),
            _ => clients.All,
        };

    private bool IsLocal(string? connectionId, int caller) => Find(connectionId) is { } client
        && deployment.InstanceOf(client.Connect.Caller) == deployment.InstanceOf(caller);

    private int SenderOf(Call call) =>
        call is Disconnect leaving && Find(leaving.ConnectionId) is { } client ? client.Connect.Caller : call.Caller;

    private async Task<string> DescribeOutcomeAsync(Call call)
    {
        if (call is Throw failure)
        {
            await (failure.After is { } effect ? DescribeOutcomeAsync(effect) : Task.CompletedTask);
            return $"throws {failure.Exception}";
        }

        try
        {
            if (call is Invoke invoke)
            {
                return $"returns {Received.Describe(await InvokeAsync(invoke))}";
            }

            await StartAsync(call, new CancellationToken(call.IsCancelled));
            return "returns";
        }
        catch (OperationCanceledException)
        {
            return $"throws {nameof(OperationCanceledException)}";
        }
        catch (HubException exception) when (exception.Message.StartsWith(PipeClient.Error, StringComparison.Ordinal))
        {
            // Only this text is the application's own.
            return $"throws {nameof(HubException)}: {exception.Message}";
        }
        catch (Exception exception)
        {
            return $"throws {exception.GetType().Name}";
        }
    }

    private Task StartAsync(Call call, CancellationToken token) => call switch
    {
        Connect connect => ConnectAsync(connect),
        Disconnect leaving => Find(leaving.ConnectionId)?.DisconnectAsync(hasFarewell: true) ?? Task.CompletedTask,
        ChangeGroup change => ChangeGroupAsync(change, token),
        Send send => Address(deployment.HubOf(send.Caller).Clients, send.To, send.Name!, send.List!)
            .SendCoreAsync("Show", ArgumentsOf(send), token),
        _ => throw new ArgumentOutOfRangeException(nameof(call)),
    };

    private async Task ConnectAsync(Connect connect) => _clients.Add(await deployment.ConnectAsync(connect));

    private async Task ChangeGroupAsync(ChangeGroup change, CancellationToken token)
    {
        IGroupManager groups = deployment.HubOf(change.Caller).Groups;
        if (change.IsJoin)
        {
            await groups.AddToGroupAsync(change.ConnectionId!, change.Group!, token);
            Find(change.ConnectionId)?.Groups.Add(change.Group!);
        }
        else
        {
            await groups.RemoveFromGroupAsync(change.ConnectionId!, change.Group!, token);
            Find(change.ConnectionId)?.Groups.Remove(change.Group!);
        }
    }

    private async Task<string?> InvokeAsync(Invoke invoke)
    {
        using CancellationTokenSource cancellation = new();
        Find(invoke.ConnectionId)?.CancelCaller = invoke.IsCancelled ? null : cancellation.Cancel;
        return await deployment.HubOf(invoke.Caller).Clients.Client(invoke.ConnectionId!).InvokeCoreAsync<string?>(
            invoke.Reply.ToString(),
            ArgumentsOf(invoke),
            invoke.IsCancelled ? new CancellationToken(canceled: true) : cancellation.Token);
    }
}
