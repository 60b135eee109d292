namespace NodeGroups;

/// <summary>Provides the gossip strategies of the library, and creates strategies of your own.</summary>
public static class GossipStrategies
{
    /// <summary>Gets the names of the library's strategies, as <see cref="FromName"/> takes them.</summary>
    public static IReadOnlyList<string> Names => Gossip.StrategyTable.Names;

    /// <summary>Gets the strategy that chooses a route for each rumor: the default.</summary>
    /// <remarks>
    /// The origin decides by the size of the group and of the payload, the loss and latency it has measured, and the
    /// rate of rumors. It sends to all members in small groups, and in larger ones if small rumors follow each other.
    /// Large payloads and other streams take a tree, and single small rumors take rings. Zones, and twin trees for a
    /// stream that fills the origin's link, come before these rules. The choice travels with the rumor, so all members
    /// forward it alike. To see the choice for a size, with its expected time and cost, use <see cref="GossipPlan"/>,
    /// which predicts neither zones nor twin trees.
    /// </remarks>
    public static GossipStrategy Auto { get; } = new("auto", "", static () => new Gossip.AutoStrategy(null));

    /// <summary>Gets the strategy in which the origin sends each rumor to every member.</summary>
    /// <remarks>One hop; the origin sends one message per member.</remarks>
    public static GossipStrategy Broadcast { get; } = new("broadcast", "", static () => new Gossip.BroadcastStrategy());

    /// <summary>Creates a strategy in which each node sends a new rumor once to random members.</summary>
    /// <param name="fanout">The number of members; null for the group's fan-out.</param>
    /// <returns>The strategy.</returns>
    /// <remarks>Infect-and-die: Eugster, Guerraoui, Kermarrec and Massoulié, Epidemic Information Dissemination in
    /// Distributed Systems, 2004.</remarks>
    public static GossipStrategy Push(Fanout? fanout = null) =>
        new("push", fanout is null ? "" : $"fanout={fanout}", () => new Gossip.PushStrategy(fanout));

    /// <summary>
    /// Creates a strategy in which each node sends a new rumor once to its successors on several rings. A ring is a
    /// pseudo-random order of the members that all nodes compute alike.
    /// </summary>
    /// <param name="fanout">The number of rings; null for the group's fan-out.</param>
    /// <returns>The strategy.</returns>
    /// <remarks>
    /// Each member receives as many copies as there are rings. So without faults 3 or 4 rings reach every member, where
    /// the same number of random members would miss 6 % or 2 %. Works best while nodes agree on the members. Above 8,
    /// the fan-out adds further successors on the same rings. Related: Doerr, Friedrich and Sauerwald, Quasirandom
    /// Rumor Spreading, 2008.
    /// </remarks>
    public static GossipStrategy RingPush(Fanout? fanout = null) =>
        new("ring", fanout is null ? "" : $"fanout={fanout}", () => new Gossip.RingPushStrategy(fanout));

    /// <summary>
    /// Creates a strategy that sends payloads along a tree and announcements along the other links of an overlay
    /// network. The tree grows from use and repairs itself, so each member receives nearly one copy.
    /// </summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>The first rumors cost more, as they form the tree. Leitão, Pereira and Rodrigues, Epidemic Broadcast
    /// Trees, 2007.</remarks>
    public static GossipStrategy Plumtree(PlumtreeOptions? options = null)
    {
        options ??= new PlumtreeOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "plumtree", Gossip.StrategyText.Write(options.Pass), () => new Gossip.PlumtreeStrategy(options));
    }

    /// <summary>
    /// Creates a strategy that sends payloads along a tree, a different one for each rumor, and announcements to a few
    /// other members. These request what the tree did not bring.
    /// </summary>
    /// <param name="options">The parameters; null for the defaults.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException">A parameter is out of range.</exception>
    /// <remarks>Each node computes the tree from its view of the members, so it works best while nodes agree on the
    /// members. The announcements are those of <see cref="Plumtree"/>.</remarks>
    public static GossipStrategy Tree(TreeOptions? options = null)
    {
        options ??= new TreeOptions();
        options.ThrowIfInvalid();
        return new GossipStrategy(
            "tree", Gossip.StrategyText.Write(options.Pass), () => new Gossip.TreeStrategy(options));
    }

    /// <summary>Creates a strategy in which each node sends a rumor to random members again and again for a fixed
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

    /// <summary>
    /// Creates a strategy in which each node sends a new rumor once to random members, then compares digests with
    /// random members for a short time. Members fetch what the first copies missed.
    /// </summary>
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

    /// <summary>
    /// Creates a strategy in which each node keeps sending a new rumor to random members, and stops when enough of them
    /// already had it.
    /// </summary>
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

    /// <summary>
    /// Creates a strategy in which nodes only compare digests and fetch what they miss: one copy for each member, and
    /// the longest delay.
    /// </summary>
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

    /// <summary>Finds a strategy of the library by name.</summary>
    /// <param name="name">
    /// <c>auto</c>, <c>broadcast</c>, <c>ring</c>, <c>push</c>, <c>tree</c>, <c>plumtree</c>, <c>pushpull</c>,
    /// <c>antientropy</c>, <c>push-forever</c> or <c>rumor</c>.
    /// </param>
    /// <param name="fanout">The fan-out; null for the strategy's default. Broadcast and Plumtree ignore it.</param>
    /// <returns>The strategy, or null if the name is unknown.</returns>
    public static GossipStrategy? FromName(string name, Fanout? fanout = null) =>
        Gossip.StrategyTable.Create(name, new Gossip.StrategyText(fanout));

    /// <summary>Finds a strategy of the library by name, and sets its parameters.</summary>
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
            return text.IsEmpty ? strategy : null;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or OverflowException)
        {
            return null;
        }
    }

    /// <summary>Finds a strategy of the library by its text.</summary>
    /// <param name="text">What <see cref="GossipStrategy.ToString"/> returns: a name, or a name with parameters, such
    /// as <c>push(fanout=3)</c>.</param>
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
            $"'{text}' is not a valid built-in gossip strategy, such as push or push(fanout=3). "
            + Gossip.StrategyTable.Describe(name));
    }

    /// <summary>Creates a strategy of your own.</summary>
    /// <param name="name">Its name. Nodes find the strategy by this name; see <see cref="Protocol.NameRules"/>.</param>
    /// <param name="create">Creates an instance; called once for each group on each node.</param>
    /// <returns>The strategy.</returns>
    /// <exception cref="ArgumentException"><paramref name="name"/> is invalid, or names a strategy of the
    /// library.</exception>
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
