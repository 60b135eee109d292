namespace NodeGroups.Tests;

/// <summary>A container hands its node to other threads while it joins.</summary>
internal sealed class EarlyUseTests
{
    [Test]
    public async Task Node_should_work_from_the_moment_at_which_it_is_handed_out()
    {
        int members = 0;
        Task<IGroup>? joining = null;
        StartPlan plan = new()
        {
            Created = early =>
            {
                members = early.All.View.Members.Count;
                joining = early.JoinAsync("orders").AsTask();
            },
        };
        await using Node node = await NodeStart.RunAsync(
            new NodeOptions { TransportFactory = new InMemoryNetwork() }, plan, CancellationToken.None);

        Assert.That(members, Is.EqualTo(1), "The machine had started.");
        Assert.That((await joining!).View.Members.Select(member => member.Id), Is.EqualTo([node.Id]));
    }
}
