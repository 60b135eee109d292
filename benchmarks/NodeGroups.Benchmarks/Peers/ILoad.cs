namespace NodeGroups.Benchmarks.Peers;

/// <summary>Work for one system, which rests between its turns.</summary>
internal interface ILoad : IAsyncDisposable
{
    /// <summary>Starts the system.</summary>
    Task StartAsync();

    /// <summary>Works at full speed for a time, and finishes what has begun.</summary>
    /// <returns>The number of deliveries or calls.</returns>
    /// <exception cref="TimeoutException">Some never came.</exception>
    Task<long> RunAsync(TimeSpan time);

    /// <summary>Gets the milliseconds of a single operation: until the last node has a message, or a call has its
    /// reply.</summary>
    Task<double> TimeSingleAsync();
}
