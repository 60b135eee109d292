namespace NodeGroups.Experiments;

/// <summary>The load of a case of the experiment <c>streams</c>.</summary>
internal sealed record StreamLoad(int Nodes, int Rate, int Bytes, TimeSpan Duration, TimeSpan Warm, string Strategy)
{
    /// <summary>Gets how long a publication or a delivery may take after the end of the load.</summary>
    public static TimeSpan Patience { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the options of a call to a member under load.</summary>
    public static CallOptions PatientCall { get; } = CallOptions.Default with { Timeout = Patience };

    /// <summary>Gets how long the nodes may take to start and to find each other.</summary>
    public static TimeSpan StartLimit { get; } = TimeSpan.FromMinutes(2);
}
