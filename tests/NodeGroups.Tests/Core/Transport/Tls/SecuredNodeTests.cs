namespace NodeGroups.Tests.Transport;

/// <summary>Nodes of a secured cluster, over TCP.</summary>
[NonParallelizable]
internal sealed class SecuredNodeTests
{
    [Test]
    public async Task Nodes_should_report_the_keys_that_members_use_and_those_that_each_accepts()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        ClusterSecurity security =
            ClusterSecurity.FromKey($"{ClusterSecurity.CreateKey()},{ClusterSecurity.CreateKey()}");
        await using Node one = await StartAsync("one", security, null, safety.Token);
        await using Node other = await StartAsync("other", security, one, safety.Token);
        await one.All.WaitForMembersAsync(2, safety.Token);

        GroupStatus all = await one.All.GetStatusAsync(safety.Token);

        foreach (NodeStatus status in all.Members)
        {
            Assert.That(status.AcceptedKeys, Has.Count.EqualTo(2).And.All.Match("^[0-9a-f]{8}$"));
            Assert.That(status.MemberKeys, Is.EqualTo(new Dictionary<string, int> { [status.AcceptedKeys[0]] = 1 }));
        }

        IReadOnlyList<string> keys = one.GetStatus().AcceptedKeys;
        Assert.That(
            (await one.GetClusterStatusAsync(safety.Token)).Keys,
            Is.EqualTo($"all use {keys[0]}; all accept {keys[1]}"));
    }

    [TestCase(false, "plain")]
    [TestCase(true, "CN=Example authority plain")]
    public async Task Node_should_report_whether_it_accepts_plain_text(bool isSecured, string accepted)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        using TestAuthority authority = new();
        ClusterSecurity security =
            isSecured ? authority.Issue("a", "nodes.example") : ClusterSecurity.InsecurePlainText();
        security.AllowInsecurePeers = isSecured;
        await using Node node = await StartAsync("one", security, null, safety.Token);

        Assert.That(string.Join(' ', node.GetStatus().AcceptedKeys), Is.EqualTo(accepted));
    }

    /// <summary>Somebody who allows nodes without a key believes that this one has one.</summary>
    [TestCase("NODEGROUPS_ALLOW_INSECURE_PEERS", true)]
    [TestCase("NODEGROUPS_ALLOW_INSECURE_PEERS", false)]
    [TestCase(null, false)]
    public async Task Node_should_warn_if_it_allows_insecure_peers_without_a_key(string? variable, bool hasKey)
    {
        using FakeLoggers logs = new();
        NodeOptions options = TolerantOptions.Local();
        options.LoggerFactory = logs;
        options.Security = hasKey ? ClusterSecurity.FromKey(ClusterSecurity.CreateKey()) : null;
        options.AllowsInsecurePeers = variable is null;
        Environment.SetEnvironmentVariable(variable ?? "NODEGROUPS_UNUSED", "true");
        try
        {
            await using Node node = await Node.StartAsync(options);
            await node.FlushLogAsync();
        }
        finally
        {
            Environment.SetEnvironmentVariable(variable ?? "NODEGROUPS_UNUSED", null);
        }

        Assert.That(
            logs.Warnings.Single(),
            Does.Contain(hasKey ? "also accepts nodes without" : "lets this node run without a cluster key"));
    }

    /// <summary>A forgotten key must not make a second healthy cluster.</summary>
    [Test]
    [Category("Slow")]
    public async Task Node_without_the_key_should_not_start_and_report_why()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        await using Node one = await StartAsync(
            "one", ClusterSecurity.FromKey(ClusterSecurity.CreateKey()), null, safety.Token);

        Assert.That(
            async () => await StartRefusedAsync(null, one, safety.Token),
            Throws.InstanceOf<JoinFailedException>().With.Message.Contains("NODEGROUPS_KEY"));
    }

    /// <summary>The node that is missing cannot be asked, and its log may be out of reach.</summary>
    [TestCase(false, "the peer has no cluster key, but this cluster requires one. Set NODEGROUPS_KEY there.")]
    [TestCase(true, "the peer has the key ID ")]
    [Category("Slow")]
    public async Task Status_of_every_member_should_show_refused_nodes_with_reasons(bool hasOtherKey, string reason)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        string key = ClusterSecurity.CreateKey();
        string otherKey = ClusterSecurity.CreateKey();
        await using Node one = await StartAsync("one", ClusterSecurity.FromKey(key), null, safety.Token);
        await using Node two = await StartAsync("two", ClusterSecurity.FromKey(key), one, safety.Token);
        Assert.That(one.GetStatus().Refusals, Is.Empty);

        ClusterSecurity? security = hasOtherKey ? ClusterSecurity.FromKey(otherKey) : null;
        Assert.That(async () => await StartRefusedAsync(security, one, safety.Token), Throws.Exception);

        ConnectionRefusal refusal = one.GetStatus().Refusals.Single();
        ConnectionRefusal afar = (await two.GetClusterStatusAsync(safety.Token)).Refusals.Single();
        Assert.That(refusal.Peer, Is.EqualTo("127.0.0.1"));
        Assert.That(refusal.Reason, Does.StartWith(reason).And.Not.Contain(key).And.Not.Contain(otherKey));
        Assert.That(refusal.Count, Is.Positive);
        Assert.That((afar.Peer, afar.Reason), Is.EqualTo((refusal.Peer, refusal.Reason)));
    }

    /// <summary>Handlers decide by this name, so it must come from the certificate.</summary>
    [TestCase("key", "caller", "served")]
    [TestCase("certificates", "billing", "shop")]
    [TestCase("plain", "nobody", "nobody")]
    public async Task Handler_should_get_the_name_in_the_certificate_of_the_caller(string kind, string name, string own)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        using TestAuthority authority = new();
        ClusterSecurity key = ClusterSecurity.FromKey(ClusterSecurity.CreateKey());
        ClusterSecurity Secure(string certificate) => kind switch
        {
            "key" => key,
            "certificates" => authority.Issue(certificate, "nodes.example"),
            _ => ClusterSecurity.InsecurePlainText(),
        };
        await using Node served = await StartAsync("served", Secure("shop"), null, safety.Token);
        await using Node caller = await StartAsync("caller", Secure("billing"), served, safety.Token);
        RpcMethod<string, string> method = RpcMethod.Create<string, string>("who");
        using IDisposable handler =
            served.Handle(method, (_, call, _) => ValueTask.FromResult(call.CallerName ?? "nobody"));

        foreach ((Node node, string expected) in new[] { (caller, name), (served, own) })
        {
            string answer = await node.CallAsync(served.Address, method, "?", cancellationToken: safety.Token);
            Assert.That(answer, Is.EqualTo(expected));
        }
    }

    private static ValueTask<Node> StartAsync(
        string name, ClusterSecurity? security, Node? seed, CancellationToken cancellationToken) =>
        Node.StartAsync(CreateOptions(name, security, seed), cancellationToken);

    /// <summary>A refused node keeps trying, so only it gets a short time.</summary>
    private static ValueTask<Node> StartRefusedAsync(ClusterSecurity? security, Node seed, CancellationToken cancellationToken)
    {
        NodeOptions options = CreateOptions("other", security, seed);
        options.JoinTimeout = TimeSpan.FromSeconds(3);
        return Node.StartAsync(options, cancellationToken);
    }

    private static NodeOptions CreateOptions(string name, ClusterSecurity? security, Node? seed)
    {
        NodeOptions options = TolerantOptions.Local();
        options.Name = name;
        options.Security = security;
        if (seed is not null)
        {
            options.Seeds.Add(seed.Address);
        }

        return options;
    }
}
