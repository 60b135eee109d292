namespace NodeGroups;

/// <summary>Determines what each run of a schedule does.</summary>
public enum ScheduleKind
{
    /// <summary>Each member runs its own handler of a method.</summary>
    Call = 0,

    /// <summary>One member publishes a message to the group.</summary>
    Gossip = 1,
}
