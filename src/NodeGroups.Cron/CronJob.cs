using NodeGroups.Owners;

namespace NodeGroups.Cron;

/// <summary>What the application has registered for one cron job.</summary>
/// <exception cref="ArgumentException">The name is not valid.</exception>
internal sealed class CronJob(string name, CronSchedule schedule, OwnerOptions? options)
{
    private const string GroupPrefix = "cron.";

    public string Name => name;

    /// <summary>Gets the group whose members choose the instance that runs the job.</summary>
    public GroupName Group { get; } = CreateGroupName(name);

    public CronSchedule Schedule => schedule;

    public OwnerOptions? Options => options;

    public required Type ServiceType { get; init; }

    /// <summary>Gets the callback, which takes the services of a run's scope.</summary>
    public required Func<IServiceProvider, DateTimeOffset, CancellationToken, Task> RunAsync { get; init; }

    private static GroupName CreateGroupName(string name)
    {
        try
        {
            return new GroupName(GroupPrefix + new GroupName(name).Value);
        }
        catch (ArgumentException exception)
        {
            throw new ArgumentException(
                "The name of a cron job must have 1 to 123 ASCII characters. It must start with a letter or digit, and "
                + "can contain only letters, digits, '.', '_', '-' and ':'.",
                nameof(name),
                exception);
        }
    }
}
