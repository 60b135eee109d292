namespace NodeGroups;

/// <summary>The state of a member as another node knows it.</summary>
public enum MemberStatus
{
    /// <summary>The member is running, as far as this node knows.</summary>
    Alive = 1,

    /// <summary>The member has missed a probe, and has not refuted the suspicion yet. It remains in every
    /// view.</summary>
    Suspect = 2,

    /// <summary>The member was declared dead. If it is still running, it can return with a higher
    /// <see cref="Member.Incarnation"/>.</summary>
    Dead = 3,

    /// <summary>The member has left the cluster. This state is final for its node ID.</summary>
    Left = 4,
}
