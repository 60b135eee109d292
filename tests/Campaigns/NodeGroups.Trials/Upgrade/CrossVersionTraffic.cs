namespace NodeGroups.Trials;

/// <summary>How much one capability has carried between the two versions of an upgrade.</summary>
/// <param name="Capability">Its name.</param>
/// <param name="Forward">What nodes of the other version received from those of the first.</param>
/// <param name="Back">The same in the opposite direction.</param>
internal sealed record CrossVersionTraffic(string Capability, int Forward, int Back)
{
    /// <summary>Adds up the findings of all nodes, which are in the order of their start.</summary>
    public static CrossVersionTraffic Count(string capability, IReadOnlyList<UpgradeNode> nodes, int atATime)
    {
        UpgradeNode[] upgraded = [.. nodes.Skip(atATime).Take(atATime)];
        UpgradeNode[] original = [.. nodes.Except(upgraded)];
        return new CrossVersionTraffic(capability, Sum(original, upgraded), Sum(upgraded, original));

        int Sum(UpgradeNode[] senders, UpgradeNode[] receivers) => receivers.Sum(receiver =>
            senders.Sum(sender => receiver.Findings[capability].Received.GetValueOrDefault(sender.Name)));
    }

    /// <summary>Returns whether a direction was never used, so that the checks prove nothing about it.</summary>
    /// <param name="isOneWay">Whether the first version never came back, and so inherited no data folder.</param>
    public bool LacksDirection(bool isOneWay) =>
        Forward == 0 || (Back == 0 && !(isOneWay && Capability == "DataFolder"));

    public override string ToString() => $"{Capability}: {Forward} from the first version to the other, {Back} back.";
}
