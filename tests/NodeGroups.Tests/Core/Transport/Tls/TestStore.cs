using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The credentials of a node without a transport, with its clock and its log.</summary>
internal sealed class TestStore : IDisposable
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly FakeLoggers _logs = new();

    public TestStore(ClusterSecurity security, bool isMember = true)
    {
        TransportContext context = new()
        {
            NodeId = new NodeId(1, 1),
            ClusterId = "test",
            Listen = NodeAddress.Loopback(),
            TimeProvider = _time,
        };
        Store = new CredentialStore(context, security, _logs.CreateLogger("test"), isMember);
    }

    public CredentialStore Store { get; }

    /// <summary>Returns why a node does not start.</summary>
    public static string ProblemOf(ClusterSecurity security) =>
        Assert.Throws<NodeOptionsException>(() => new TestStore(security).Dispose())!.Message;

    public IEnumerable<string> Lines(int id) =>
        _logs.Lines.GetSnapshot().Where(line => line.Id.Id == id).Select(static line => line.Message);

    public void Advance(TimeSpan time) => _time.Advance(time);

    /// <summary>Lets the node look at its files, and returns whether it uses new ones.</summary>
    public bool Reload(params PeerProof[] peers)
    {
        Credentials before = Store.Current;
        _time.Advance(CredentialStore.FileInterval);
        Store.Refresh(peers);
        return Store.Current != before;
    }

    public void Dispose()
    {
        Store.Dispose();
        _logs.Dispose();
    }
}
