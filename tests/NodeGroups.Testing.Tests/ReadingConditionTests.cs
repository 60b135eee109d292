using NodeGroups.Delivery;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>A condition may read whatever a node offers, also if that causes work.</summary>
internal sealed class ReadingConditionTests
{
    [Test]
    public Task Time_should_pass_beside_conditions_that_read_every_member_of_a_node() => TestCluster.RunAsync(1, static async cluster =>
    {
        INode node = (await cluster.StartManyAsync(2))[0].Node;
        ISharedValues<int> values = await node.All.GetValuesAsync(ValueMap.Create<int>("stock"));
        object[] parts = [node, node.All, node.Groups, node.Catalogue, values];

        using (cluster.Always(ReadAll))
        {
            await cluster.UntilAsync(() => ReadAll() && cluster.Elapsed > Seconds(5));
        }

        bool ReadAll()
        {
            foreach (object part in parts)
            {
                _ = part.GetType().GetInterfaces().Where(static type => type.IsVisible).SelectMany(static type => type.GetProperties())
                    .Select(property => property.GetValue(part)).ToList();
            }

            _ = node.All.GetRetention();
            return node.GetHealth().IsReady && node.GetStatus().Groups.Count > 0 && node.Groups.Find("all") is not null
                && !values.TryGetValue("tea", out _);
        }
    });
}
