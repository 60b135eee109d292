using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.ComparedApp;

/// <summary>One process of a member. Times are in seconds of the cluster.</summary>
internal sealed class Instance(int member, bool isImpaired)
{
    public int Member => member;

    /// <summary>Gets whether it freezes, starves or lags at some time. Its own delays are no measure.</summary>
    public bool IsImpaired => isImpaired;

    public TestHost Host { get; set; } = null!;

    public IServiceProvider Services { get; set; } = null!;

    public INode Node { get; set; } = null!;

    public TimeProvider Clock { get; set; } = null!;

    public double ReadyAt { get; set; } = double.PositiveInfinity;

    /// <summary>Gets or sets when its shutdown started, or when it was killed.</summary>
    public double EndedAt { get; set; } = double.PositiveInfinity;

    public bool WasKilled { get; set; }

    public static NodeAddress AddressOf(int member) => NodeAddress.Parse($"10.0.0.{member + 1}:7400");

    public bool RunsThroughout(double from, double to) => ReadyAt <= from && EndedAt > to;

    /// <summary>Waits on the clock of the process, which stands still when that is frozen or dead.</summary>
    public Task DelayAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Clock);

    public IGroup FindGroup(string name) => Node.Groups.Find(name)!;

    public T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();
}
