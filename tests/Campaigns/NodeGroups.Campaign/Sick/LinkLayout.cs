using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Protocol;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The sites and links of a run of <see cref="FullLinkScenario"/>.</summary>
/// <param name="Hosts">The hosts at the start.</param>
/// <param name="Sites">The number of sites.</param>
/// <param name="ZonedShare">The probability that a node knows its site as its zone.</param>
/// <param name="Link">The bytes a second between two sites.</param>
/// <param name="Delay">The time for one way between two sites.</param>
/// <param name="Upload">The bytes a second that each host can send; null for no limit.</param>
internal sealed record LinkLayout(int Hosts, int Sites, double ZonedShare, long Link, TimeSpan Delay, long? Upload)
{
    /// <summary>1 Mbit/s, on which no message may be lost.</summary>
    private const long ThinnestLink = 125_000;

    public static LinkLayout Draw(Referee referee)
    {
        int sites = referee.Choose([1, 2, 2, 2, 3]);
        return new LinkLayout(
            referee.Choose([3, 3, 4, 4, 5, 5, 6, 7, 8, 10, 12, 12, 16, 30]),
            sites,
            referee.Choose([0, 0, 1, 1, 0.7]),
            DrawRate(),
            TimeSpan.FromMilliseconds(referee.Choose([0, 2, 15, 60])),
            sites == 1 || referee.Random.Next(3) == 0 ? DrawRate() : null);

        long DrawRate() => referee.Random.Next(3) == 0 ? ThinnestLink : (long)referee.DrawLogarithmic(ThinnestLink, 5_000_000);
    }

    public void Connect(TestCluster cluster)
    {
        for (int one = 0; one < Sites; one++)
        {
            for (int other = 0; other < one; other++)
            {
                TestZoneLink link = cluster.LinkBetween(NameOf(one), NameOf(other));
                link.Limit = Link;
                link.Delay = Delay;
            }
        }
    }

    /// <summary>Starts a further host at any site.</summary>
    public async Task<TestHost> StartHostAsync(Referee referee, GossipSettings gossip)
    {
        string site = NameOf(referee.Random.Next(Sites));
        string? zone = referee.Random.NextDouble() < ZonedShare ? site : null;
        TestHost host = await referee.Cluster.StartAsync(
            $"{site}-{referee.NextNumber()}",
            builder => builder.Services.AddNodeGroups(options =>
            {
                options.Zone = zone;
                options.Gossip = gossip;
            }),
            new TestHostSetup { Zone = site });
        host.UploadLimit = Upload;
        return host;
    }

    private static string NameOf(int site) => $"{(char)('a' + site)}";
}
