using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Runs a channel and a SignalR hub under random faults. Messages arrive once and in order, or a gap is
/// reported, and a client misses no message that was sent after it had joined the group. Every operation
/// ends.</summary>
internal sealed class HubScenario(TestCluster cluster, FaultPlan plan)
{
    private static readonly string[] s_groups = ["red", "green", "blue"];

    /// <summary>The time after healing in which all that is queued arrives.</summary>
    private static readonly TimeSpan s_catchingUp = TimeSpan.FromSeconds(10);

    private readonly Referee _referee = new(cluster, plan.WorkPace);
    private readonly Dictionary<long, HubMessageRecord> _messages = [];

    /// <summary>The servers that have all known each other. Only between them a message must arrive.</summary>
    private HubServer[] _acquainted = [];
    private bool _isCalm;

    private OpenOperations Operations => field ??= new OpenOperations(_referee);

    private HubServer[] Running =>
        [.. cluster.Hosts.Where(static host => host.IsRunning).Select(static host => host.Get<HubServer>())];

    public static Task RunAsync(TestCluster cluster, FaultPlan plan) => new HubScenario(cluster, plan).RunAsync();

    private async Task RunAsync()
    {
        RandomFaults faults = new(_referee);
        cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(1);
        cluster.CutsEndConnections = true;
        cluster.Always(_referee.AllRulesHold);
        for (int i = _referee.Random.Next(3, 6); i > 0; i--)
        {
            await cluster.StartAsync($"h{i}", host =>
            {
                _ = AskDuringJoinAsync();
                WarningLog warnings = new(_referee);
                GapLog gaps = new();
                warnings.Warned += gaps.OnWarning;
                host.Logging.AddProvider(warnings);
                host.Services.AddSignalR().AddNodeGroups();
                host.Services.AddSingleton(_referee).AddSingleton(_messages).AddSingleton(gaps);
                host.Services.AddSingleton<HubServer>();
                host.Services.AddHostedService(static services => services.GetRequiredService<HubServer>());
            });
        }

        await CheckAsync();
        while (cluster.Elapsed < plan.Duration)
        {
            _isCalm = true;
            for (int i = 0; i < 4; i++)
            {
                await ChangeGroupAsync();
            }

            _isCalm = false;
            for (TimeSpan end = cluster.Elapsed + plan.Round; cluster.Elapsed < end;)
            {
                await cluster.DelayAsync(_referee.DrawPace());
                if (_referee.Random.NextDouble() < plan.WorkPace / plan.FaultPace)
                {
                    faults.CauseOne();
                }

                _ = ChangeGroupAsync();
                AskOnce();
                Array.ForEach(Array.FindAll(Running, IsAwake), static server => server.Numbers.SendSome());
            }

            await faults.HealAsync();
            await CheckAsync();
        }
    }

    private async Task CheckAsync()
    {
        HubServer[] servers = Running;
        await cluster.UntilAsync(
            () => servers.All(server => server.Numbers.Members == servers.Length - 1), TimeSpan.FromMinutes(2));
        await cluster.DelayAsync(s_catchingUp);
        foreach (HubServer server in servers)
        {
            server.Numbers.CheckArrival(servers.Select(static other => other.Numbers));
            Array.ForEach(server.Clients, client => client.CheckArrival(servers));
        }

        Operations.CheckEnded(servers);
        _acquainted = servers;
    }

    /// <summary>Asks at the worst moments: while a starting node is in view, and has not opened its channel.</summary>
    private async Task AskDuringJoinAsync()
    {
        for (int i = 0; i < 20; i++)
        {
            await cluster.DelayAsync(cluster.Latency / 2);
            AskOnce();
        }
    }

    private void AskOnce()
    {
        if (Array.FindAll(_acquainted, IsAwake) is { Length: > 0 } servers)
        {
            Operations.Ask(_referee.Choose(servers));
        }
    }

    /// <summary>Lets a client join or leave a group at the worst moment: while its server mutes a sender.</summary>
    private async Task ChangeGroupAsync()
    {
        if (Array.FindAll(_acquainted, IsAwake) is not { Length: > 0 } servers)
        {
            return;
        }

        (HubServer home, HubServer sender) = (_referee.Choose(servers), _referee.Choose(servers));
        CheckingClient client = _referee.Choose(home.Clients);
        string group = _referee.Choose(s_groups);
        Send(sender, group);
        Send(sender, group);
        await cluster.DelayAsync(cluster.Latency * _referee.Choose([0.5, 1.5, 3]));
        if (!IsAwake(home) || client.IsChanging(group))
        {
            return;
        }

        // During faults, another server may take the client's server for failed, and change nothing.
        await client.ToggleAsync(group, (_isCalm ? _referee.Choose(servers) : home).Manager);
        Send(sender, group);
        Send(_referee.Choose(servers), group: null);
        await cluster.DelayAsync(_referee.Draw(0, 0.3));
        Send(sender, group);
    }

    /// <param name="sender">The server.</param>
    /// <param name="group">The group; null for all clients.</param>
    private void Send(HubServer sender, string? group)
    {
        if (!IsAwake(sender))
        {
            return;
        }

        HubMessageRecord message = new(_referee.NextNumber(), sender, group);
        _messages[message.Number] = message;
        foreach (CheckingClient client in _acquainted.SelectMany(static server => server.Clients))
        {
            client.OnSent(message);
        }

        HubLifetimeManager<Hub> manager = sender.Manager;
        string method = $"{message.Number}";
        Operations.Add(sender, "a send", group is null ? manager.SendAllAsync(method, []) : manager.SendGroupAsync(group, method, []));
    }

    private bool IsAwake(HubServer server) => !server.IsStopping && Running.Contains(server)
        && !_referee.WasPausedSince(server.Name, cluster.Elapsed);
}
