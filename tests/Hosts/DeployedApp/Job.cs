namespace NodeGroups.DeployedApp;

/// <summary>The job on one instance. It heeds its token, and fails on a sick instance.</summary>
internal sealed class Job(Database database) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (int step = 0; !database.IsSick; step++)
        {
            Journal.Write("worked", number: step);
            await Task.Delay(TimeSpan.FromMilliseconds(100), stoppingToken);
        }

        throw new IOException("The job cannot reach its database.");
    }
}
