using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>Joins the group in which all workloads of a process act, before they start.</summary>
internal sealed class WorkGroup(INode node, GroupOptions options, IServiceProvider services) : IHostedService
{
    public const string Name = "work";

    public IGroup Group { get; private set; } = null!;

    /// <summary>Adds the whole application to a host.</summary>
    public static void AddTo(IHostApplicationBuilder host, Referee referee, GroupOptions options)
    {
        host.Logging.AddProvider(new ErrorWatch(referee));
        host.Services.AddSingleton(referee).AddSingleton(options).AddSingleton<WorkGroup>();
        host.Services.AddHostedService(static services => services.GetRequiredService<WorkGroup>());
        host.Services.AddHostedService<MembershipWorkload>().AddHostedService<MessageWorkload>();
        host.Services.AddHostedService<CallWorkload>().AddHostedService<CallbackWorkload>();
        host.Services.AddHostedService<ServiceWorkload>().AddHostedService<ScheduleWorkload>();
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (Workload workload in services.GetServices<IHostedService>().OfType<Workload>())
        {
            workload.Register();
        }

        Group = await node.JoinAsync(Name, options, cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
