using System.Text;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Reports;

/// <summary>A node forwards calls and messages of tools to members that they do not reach.</summary>
public sealed class ForwardMethodsTests
{
    private static readonly RpcMethod<string, string> s_greet = RpcMethod.Create<string, string>("test.greet");

    private MemoryCluster _cluster = null!;
    private Node _target = null!;
    private Node _caller = null!;

    [SetUp]
    public void Create() => _cluster = new MemoryCluster();

    [TearDown]
    public async Task EndAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task Call_should_reach_the_handler_as_the_application_would()
    {
        Node asked = await StartAsync();
        ForwardedReply reply = await CallAsync(asked, s_greet.Name);
        ForwardedReply missing = await CallAsync(asked, "test.nobody");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(reply.Result, Is.EqualTo(CallResult.Replied));
            Assert.That(reply.Value, Is.EqualTo("\"Hello world\""u8.ToArray()));
            Assert.That(missing.Result, Is.EqualTo(CallResult.UnknownMethod));
        }
    }

    /// <summary>The receiver takes the node for the caller, and certificates tell callers apart.</summary>
    [TestCase(false, null, true)]
    [TestCase(false, false, false)]
    [TestCase(true, null, false)]
    [TestCase(true, false, false)]
    [TestCase(true, true, true)]
    public async Task Call_should_need_permission_where_callers_have_certificates(
        bool hasCertificates, bool? answer, bool isForwarded)
    {
        Node asked = await StartAsync(options =>
        {
            options.Security = hasCertificates ? ClusterSecurity.FromCertificates("a", "b", "c") : null;
            options.Authorize = answer is { } yes ? _ => yes : null;
        });

        Assert.That(
            async () => (await CallAsync(asked, s_greet.Name)).Result,
            isForwarded ? Is.EqualTo(CallResult.Replied) : Throws.TypeOf<CallFailedException>()
                .With.Property(nameof(CallFailedException.Error)).Property(nameof(CallError.Reason))
                .EqualTo(CallResult.Refused));
    }

    [TestCase("nodegroups.groups.delete")]
    [TestCase("nodegroups.spawn")]
    [TestCase("nodegroups.forward.call")]
    [TestCase("nodegroups.stop")]
    public async Task Methods_of_the_library_should_not_be_forwarded_without_permission(string method)
    {
        Node asked = await StartAsync(options => options.Processes.Authorize = _ => false);

        Assert.That(
            async () => await CallAsync(asked, method),
            Throws.TypeOf<CallFailedException>().With.Message.Contains("Refused"));
    }

    [Test]
    public async Task Status_of_another_member_should_be_forwarded()
    {
        Node asked = await StartAsync();

        Assert.That((await CallAsync(asked, "nodegroups.status", "{}")).Result, Is.EqualTo(CallResult.Replied));
    }

    [Test]
    public async Task Message_should_be_published_by_a_member_of_the_group()
    {
        Node asked = await StartAsync();
        IGroup orders = await _target.JoinAsync("orders");
        await using ISubscription<string> news = orders.Subscribe(Topic.Create<string>("test.news"));
        await asked.All.WaitForViewAsync(
            view => view.Members.Any(member => member.Groups.Contains("orders")), _cluster.Token);
        ForwardedMessage message = new("orders", "test.news", "\"Lunch\""u8.ToArray());
        RumorId id = await _caller.CallAsync(asked.Address, ForwardMethods.Send, message);
        Rumor<string> heard = await news.FirstAsync(_cluster.Token);

        Assert.That(heard.Value, Is.EqualTo("Lunch"));
        Assert.That(heard.Id, Is.EqualTo(id));
        Assert.That(
            async () => await _caller.CallAsync(asked.Address, ForwardMethods.Send, message with { Group = "none" }),
            Throws.TypeOf<CallFailedException>().With.Message.Contains("UnknownGroup"));
    }

    /// <summary>Starts the node to ask and its target, and a caller that is in no view of theirs.</summary>
    private async Task<Node> StartAsync(Action<NodeOptions>? configure = null)
    {
        _caller = await _cluster.StartAsync("tool");
        Node asked = await _cluster.StartAsync("asked", options =>
        {
            options.Seeds.Clear();
            configure?.Invoke(options);
        });
        _target = await _cluster.StartAsync("target", options =>
        {
            options.Seeds.Clear();
            options.Seeds.Add(asked.Address);
        });
        _target.Handle(s_greet, (name, _, _) => ValueTask.FromResult($"Hello {name}"));
        await asked.All.WaitForMembersAsync(2, _cluster.Token);
        return asked;
    }

    private ValueTask<ForwardedReply> CallAsync(Node asked, string method, string argument = "\"world\"") =>
        _caller.CallAsync(
            asked.Address,
            ForwardMethods.Call,
            new ForwardedCall(_target.Id, null, method, Encoding.UTF8.GetBytes(argument), TimeSpan.FromSeconds(5)));
}
