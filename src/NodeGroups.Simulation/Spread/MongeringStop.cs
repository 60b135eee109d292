namespace NodeGroups.Simulation;

/// <summary>Rules by which a node that spreads a rumor stops.</summary>
public enum MongeringStop
{
    /// <summary>After k contacts that count. With feedback, they must be consecutive.</summary>
    Counter,

    /// <summary>With probability 1/k after each contact that counts.</summary>
    Coin,
}
