using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Campaign;

/// <summary>A message that a server has sent.</summary>
/// <param name="Number">Its number, which is also its method.</param>
/// <param name="Sender">The server.</param>
/// <param name="Group">The group; null for all clients.</param>
internal sealed record HubMessageRecord(long Number, HubServer Sender, string? Group);

/// <summary>A connection that knows which messages it must get, and which it must not.</summary>
internal sealed class CheckingClient(
    string id, HubServer server, Referee referee, Dictionary<long, HubMessageRecord> messages)
    : HubConnectionContext(
        new DefaultConnectionContext(id), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
{
    private readonly HashSet<string> _joined = [];
    private readonly HashSet<string> _changing = [];

    /// <summary>The messages that must arrive, unless more gaps than these are logged for their sender.</summary>
    private readonly Dictionary<HubMessageRecord, int> _owed = [];

    /// <summary>The messages for a group that the client was not in. They may arrive only after it joins.</summary>
    private readonly HashSet<HubMessageRecord> _foreign = [];
    private readonly Dictionary<HubServer, long> _last = [];

    public override IHubProtocol Protocol { get; set; } = new JsonHubProtocol();

    public bool IsChanging(string group) => _changing.Contains(group);

    public async Task ToggleAsync(string group, HubLifetimeManager<Hub> manager)
    {
        _changing.Add(group);
        if (_joined.Remove(group))
        {
            Forget(message => message.Group == group);
            await manager.RemoveFromGroupAsync(ConnectionId, group);
        }
        else
        {
            _foreign.RemoveWhere(message => message.Group == group);
            await manager.AddToGroupAsync(ConnectionId, group);
            _joined.Add(group);
        }

        _changing.Remove(group);
    }

    public void OnSent(HubMessageRecord message)
    {
        if (message.Group is null || _joined.Contains(message.Group))
        {
            _owed[message] = server.Gaps.CountFrom(message.Sender.Id);
        }
        else if (!IsChanging(message.Group))
        {
            _foreign.Add(message);
        }
    }

    /// <summary>Checks, when all is quiet, that nothing from the running servers is missing.</summary>
    public void CheckArrival(HubServer[] running)
    {
        foreach ((HubMessageRecord message, int gaps) in _owed)
        {
            if (running.Contains(message.Sender) && server.Gaps.CountFrom(message.Sender.Id) == gaps)
            {
                Report($"has missed message {message.Number} of {message.Sender.Name} for '{message.Group}'");
            }
        }

        _owed.Clear();
        _foreign.Clear();
    }

    public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
    {
        using JsonDocument json = JsonDocument.Parse(message.GetSerializedMessage(Protocol)[..^1]);
        long number = long.Parse(json.RootElement.GetProperty("target").GetString()!, CultureInfo.InvariantCulture);
        HubMessageRecord sent = messages[number];
        if (_foreign.Contains(sent))
        {
            Report($"has got message {number} although it is not in its group");
        }
        else if (number <= _last.GetValueOrDefault(sent.Sender))
        {
            Report($"has got message {number} twice, or after a later one of {sent.Sender.Name}");
        }
        else
        {
            _last[sent.Sender] = number;
            _owed.Remove(sent);
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Excuses the messages that are still on their way. Those that a later one has passed stay
    /// owed.</summary>
    private void Forget(Func<HubMessageRecord, bool> isMeant)
    {
        foreach (HubMessageRecord message in _owed.Keys.Where(isMeant).ToArray())
        {
            if (message.Number > _last.GetValueOrDefault(message.Sender))
            {
                _owed.Remove(message);
            }
        }
    }

    private void Report(string violation) => referee.Report($"A client of {server.Name} {violation}.");
}
