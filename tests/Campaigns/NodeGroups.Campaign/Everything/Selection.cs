using System.Text.Json;

namespace NodeGroups.Campaign;

/// <summary>The workloads and incidents from which the seeds of a campaign draw.</summary>
internal sealed record Selection
{
    /// <summary>Gets the workloads of every seed.</summary>
    public string[] Workloads { get; init; } = [];

    /// <summary>Gets those of which each seed draws about half. Workloads hide each other's faults, so some seeds must lack
    /// each (swarm testing, Groce et al., 2012).</summary>
    public string[] OptionalWorkloads { get; init; } = [];

    /// <summary>Gets the incidents with which a round can start.</summary>
    public required string[] Incidents { get; init; }

    /// <summary>Gets those that can come on top of the first one.</summary>
    public string[] SecondIncidents { get; init; } = [];

    /// <summary>Gets whether some seeds end with the <see cref="AgeRule"/>.</summary>
    public bool Ages { get; init; }

    public static Selection Everything { get; } = new()
    {
        OptionalWorkloads = FindAll<Workload>(),
        Incidents = FindAll<Incident>(),
        SecondIncidents = FindAll<Incident>(),
    };

    /// <summary>Returns the class of a workload or an incident.</summary>
    public static Type FindClass(string name) => typeof(Selection).Assembly.GetType($"{typeof(Selection).Namespace}.{name}")!;

    /// <summary>Returns the name of such a class as reports show it.</summary>
    public static string Describe(string name) =>
        JsonNamingPolicy.KebabCaseLower.ConvertName(name.Replace(nameof(Workload), string.Empty, StringComparison.Ordinal));

    /// <summary>Returns the part of this selection that has only some workloads and incidents, if any of them are named.</summary>
    public Selection Narrow(string[] names) => this with
    {
        OptionalWorkloads = Narrow(OptionalWorkloads, names),
        Incidents = Narrow(Incidents, names),
        SecondIncidents = Narrow(SecondIncidents, names),
    };

    private static string[] Narrow(string[] all, string[] names) =>
        Array.FindAll(all, one => names.Contains(Describe(one))) is { Length: > 0 } named ? named : all;

    private static string[] FindAll<T>() =>
    [
        .. typeof(T).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(T)) && !type.IsAbstract)
            .Select(static type => type.Name).Order(StringComparer.Ordinal),
    ];
}
