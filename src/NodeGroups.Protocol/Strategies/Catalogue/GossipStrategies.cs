namespace NodeGroups;

/// <summary>Provides the built-in gossip strategies, and creates custom strategies.</summary>
public static class GossipStrategies
{
    /// <summary>Gets the names of the built-in strategies, which <see cref="FromName"/> accepts.</summary>
    public static IReadOnlyList<string> Names => Gossip.StrategyTable.Names;

    /// <summary>Gets the default strategy, which chooses a route for each message.</summary>
    /// <remarks>
    /// <para>The publisher chooses the route from the size of the group and of the message, the measured loss and
    /// latency, and the message rate. It broadcasts in small groups, and in larger groups for a stream of small
    /// messages. Large messages and other streams use a tree, and single small messages use rings. Two cases take
    /// precedence over these rules: groups with zones, and a stream that fills the publisher's link, which uses two
    /// alternating trees.</para>
    /// <para>The route travels with the message, so all members forward it in the same way. To see the route for a
    /// given size, with its expected time and cost, use <see cref="GossipPlan"/>. A plan does not cover zones or
    /// alternating trees.</para>
    /// </remarks>
    public static GossipStrategy Auto { get; } = new("auto", "", static () => new Gossip.AutoStrategy(null));

    /// <summary>Gets the strategy in which the publisher sends each message to every member.</summary>
    /// <remarks>A message needs only one hop, but the publisher sends one copy per member.</remarks>
    public static GossipStrategy Broadcast { get; } = new("broadcast", "", static () => new Gossip.BroadcastStrategy());

    /// <summary>Creates a strategy in which each node sends a new message once to random members.</summary>
    /// <param name="fanout">The number of members; null for the group's fan-out.</param>
    /// <returns>The strategy.</returns>
    /// <remarks>Infect-and-die: Eugster, Guerraoui, Kermarrec and Massoulié, Epidemic Information Dissemination in
    /// Distributed Systems, 2004.</remarks>
    public static GossipStrategy Push(Fanout? fanout = null) =>
        new("push", fanout is null ? "" : $"fanout={fanout}", () => new Gossip.PushStrategy(fanout));

    /// <summary>Creates a strategy in which each node sends a new message once to its successors on several rings. A
    /// ring is a pseudo-random order of the members that is the same on all nodes.</summary>
    /// <param name="fanout">The number of rings; null for the group's fan-out.</param>
    /// <returns>The strategy.</returns>
    /// <remarks>Each member receives as many copies as there are rings. Without faults, 3 or 4 rings therefore reach
    /// every member, whereas sending to 3 or 4 random members would miss 6 % or 2 % of the group. The strategy works
    /// best while nodes agree on the members. A fan-out above 8 adds further successors on the same rings. Related:
    /// Doerr, Friedrich and Sauerwald, Quasirandom Rumor Spreading, 2008.</remarks>
    public static GossipStrategy RingPush(Fanout? fanout = null) =>
        new("ring", fanout is null ? "" : $"fanout={fanout}", () => new Gossip.RingPushStrategy(fanout));

    /// <summary>Creates a strategy that sends payloads along a tree, so that each member receives about one copy. The
    /// tree forms as messages flow, and repairs itself.</summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>The tree is part of an overlay network, whose other links carry only announcements. The first messages
    /// cost more, because they form the tree. Leitão, Pereira and Rodrigues, Epidemic Broadcast Trees, 2007.</remarks>
    public static GossipStrategy Plumtree(PlumtreeOptions? options = null)
    {
        options ??= new PlumtreeOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "plumtree", Gossip.StrategyText.Write(options.Pass), () => new Gossip.PlumtreeStrategy(options));
    }

    /// <summary>Creates a strategy that sends each message along a different tree. Each node also announces the message
    /// to a few members, which request the message if the tree does not deliver it.</summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>Each node computes the tree from its view of the members, so the strategy works best while nodes agree
    /// on the members. Announcements work as in <see cref="Plumtree"/>.</remarks>
    public static GossipStrategy Tree(TreeOptions? options = null)
    {
        options ??= new TreeOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "tree", Gossip.StrategyText.Write(options.Pass), () => new Gossip.TreeStrategy(options));
    }

    /// <summary>Creates a strategy in which each node repeatedly sends a message to random members for a fixed
    /// time.</summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>Infect-forever: Pittel, On Spreading a Rumor, 1987.</remarks>
    public static GossipStrategy PushForever(PushForeverOptions? options = null)
    {
        options ??= new PushForeverOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "push-forever", Gossip.StrategyText.Write(options.Pass), () => new Gossip.PushForeverStrategy(options));
    }

    /// <summary>Creates a strategy in which each node sends a new message once to random members, then compares digests
    /// with random members for a short time. Members that received no copy fetch the message.</summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>Karp, Schindelhauer, Shenker and Vöcking, Randomized Rumor Spreading, 2000.</remarks>
    public static GossipStrategy PushPull(PushPullOptions? options = null)
    {
        options ??= new PushPullOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "pushpull", Gossip.StrategyText.Write(options.Pass), () => new Gossip.PushPullStrategy(options));
    }

    /// <summary>Creates a strategy in which each node keeps sending a new message to random members. The node stops
    /// when enough of those members report that they already had the message.</summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>Demers et al., Epidemic Algorithms for Replicated Database Maintenance, 1987.</remarks>
    public static GossipStrategy RumorMongering(RumorMongeringOptions? options = null)
    {
        options ??= new RumorMongeringOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "rumor", Gossip.StrategyText.Write(options.Pass), () => new Gossip.RumorMongeringStrategy(options));
    }

    /// <summary>Creates a strategy in which nodes only compare digests and fetch missing messages. It sends only one
    /// copy per member, but has the longest delay.</summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>Demers et al., Epidemic Algorithms for Replicated Database Maintenance, 1987.</remarks>
    public static GossipStrategy AntiEntropy(AntiEntropyOptions? options = null)
    {
        options ??= new AntiEntropyOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "antientropy", Gossip.StrategyText.Write(options.Pass), () => new Gossip.AntiEntropyStrategy(options));
    }

    /// <summary>Finds a built-in strategy by name.</summary>
    /// <param name="name">
    /// <c>auto</c>, <c>broadcast</c>, <c>ring</c>, <c>push</c>, <c>tree</c>, <c>plumtree</c>, <c>pushpull</c>,
    /// <c>antientropy</c>, <c>push-forever</c> or <c>rumor</c>.
    /// </param>
    /// <param name="fanout">The fan-out; null for the strategy's default. Broadcast and Plumtree ignore it.</param>
    /// <returns>The strategy, or null if the name is unknown.</returns>
    public static GossipStrategy? FromName(string name, Fanout? fanout = null) =>
        Gossip.StrategyTable.Create(name, new Gossip.StrategyText(fanout));

    /// <summary>Finds a built-in strategy by name, and sets its parameters.</summary>
    /// <param name="name">The name; see <see cref="FromName"/>.</param>
    /// <param name="parameters">The parameters in the form of <see cref="GossipStrategy.Parameters"/>; empty for the
    /// defaults.</param>
    /// <returns>The strategy, or null if the name or a parameter is unknown, or a value is out of range.</returns>
    /// <exception cref="ArgumentNullException">An argument is null.</exception>
    public static GossipStrategy? FromText(string name, string parameters)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(parameters);
        Gossip.StrategyText text = new(parameters);
        try
        {
            GossipStrategy? strategy = Gossip.StrategyTable.Create(name, text);
            return text.IsFullyRead ? strategy : null;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Parses a built-in strategy from a string.</summary>
    /// <param name="text">A name with optional parameters, such as <c>push(fanout=3)</c>, as returned by
    /// <see cref="GossipStrategy.ToString"/>.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentNullException"><paramref name="text"/> is null.</exception>
    /// <exception cref="FormatException">There is no such strategy.</exception>
    public static GossipStrategy Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        int open = text.IndexOf('(', StringComparison.Ordinal);
        string name = open < 0 ? text : text[..open];
        GossipStrategy? strategy = open < 0 ? FromText(name, string.Empty)
            : text[^1] == ')' ? FromText(name, text[(open + 1)..^1])
            : null;
        return strategy ?? throw new FormatException(
            $"'{text}' is not a valid built-in gossip strategy. Use a string such as push or push(fanout=3). "
            + Gossip.StrategyTable.Describe(name));
    }

    /// <summary>Creates a custom strategy.</summary>
    /// <param name="name">The name by which nodes identify the strategy. It must follow
    /// the <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="create">A callback that creates an instance of the strategy. It is called once for each group on
    /// each node.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is invalid, or names a built-in
    /// strategy.</exception>
    /// <exception cref="ArgumentNullException"><paramref name="create"/> is null.</exception>
    public static GossipStrategy Custom(string name, Func<IGossipStrategy> create)
    {
        GossipStrategy custom = new(name, "", create);
        return FromName(name) is null
            ? custom
            : throw new ArgumentException(
                $"The name '{name}' is reserved for a built-in strategy. Choose another name.", nameof(name));
    }
}
