using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Cron;
using NodeGroups.Owners;

namespace NodeGroups;

/// <summary>Adds jobs that run on one instance of an application at the times of a cron expression.</summary>
public static class NodeGroupsCronExtensions
{
    /// <summary>Adds a job that runs on one instance at each occurrence of a cron expression.</summary>
    /// <typeparam name="TService">The service that the job uses. Each run resolves it in a new scope.</typeparam>
    /// <param name="services">The service collection. The application also needs <c>AddNodeGroups</c>.</param>
    /// <param name="name">The job's name, which identifies it in the whole cluster. It has at most 123 characters, and
    /// follows the <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="expression">The cron expression. It has five fields, or six if the first is for seconds.</param>
    /// <param name="zone">The time zone of the expression.</param>
    /// <param name="job">The job. It gets the time of the occurrence, with the zone's offset, and a token that is
    /// cancelled when the job moves to another instance. At a shutdown, a run first gets half of the host's
    /// <c>ShutdownTimeout</c> to finish.</param>
    /// <param name="options">The options. If null, the defaults apply.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>An occurrence runs <see href="../docs/cron.md#guarantees">at least once</see>, so use its time as an
    /// idempotency key. A run whose token was cancelled, or that throws during a shutdown, starts again with the same
    /// time. Any other run that throws is logged, and is not repeated. Missed occurrences become one run with the time
    /// of the latest.</remarks>
    /// <exception cref="ArgumentException">The name or the expression is not valid, or the expression is
    /// ambiguous or never occurs.</exception>
    /// <exception cref="InvalidOperationException">A cron job with this name was already added.</exception>
    public static IServiceCollection AddNodeGroupsCronJob<TService>(
        this IServiceCollection services,
        string name,
        string expression,
        TimeZoneInfo zone,
        Func<TService, DateTimeOffset, CancellationToken, Task> job,
        OwnerOptions? options = null)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(expression);
        ArgumentNullException.ThrowIfNull(zone);
        ArgumentNullException.ThrowIfNull(job);
        CronJob added = new(name, CronSchedule.Parse(name, expression, zone), options)
        {
            ServiceType = typeof(TService),
            RunAsync = (scope, due, stop) => job(scope.GetRequiredService<TService>(), due, stop),
        };
        if (services.Any(service => !service.IsKeyedService && (service.ImplementationInstance as CronJob)?.Name == name))
        {
            throw new InvalidOperationException(
                $"A cron job with the name '{name}' was already added. Give each job a unique name.");
        }

        return services.AddSingleton(added).AddSingleton<IHostedService>(provider => new CronService(added, provider));
    }
}
