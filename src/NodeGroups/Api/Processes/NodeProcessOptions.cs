using System.Text;

namespace NodeGroups;

/// <summary>Immutable options of a child node. By default, the child runs the same program as its parent, and listens
/// on a free port.</summary>
/// <remarks>The child joins the parent's cluster and inherits its membership, gossip and transport settings. It reads
/// them from a private pipe, so its arguments and environment contain no secrets.</remarks>
public sealed record NodeProcessOptions
{
    /// <summary>Gets the child's name. If not set, the child gets its parent's name with a number, such as
    /// <c>alpha-1</c>.</summary>
    /// <value>Null by default: the parent's name with a number, such as <c>alpha-1</c>. See
    /// the <see href="../docs/reference/limits.md#names">rules for names</see>.</value>
    public string? Name { get; init; }

    /// <summary>Gets the address on which the child listens. If not set, the child uses its parent's host and any free
    /// port.</summary>
    /// <value>Null by default: the parent's host and any free port.</value>
    /// <remarks>A child that listens on all interfaces advertises the parent's host.</remarks>
    public NodeAddress? Listen { get; init; }

    /// <summary>Gets the executable or <c>.dll</c> to start, whose <c>Main</c> calls <c>NodeHost.RunAsync</c>. If not
    /// set, the parent starts <see href="../docs/processes.md#start-children">its own program or the stand-alone
    /// host</see>.</summary>
    /// <value>Null by default: this program if it calls <see cref="NodeHost.IsSpawned"/>, or else the stand-alone host
    /// <c>nodegroups-node</c> in this program's folder.</value>
    public string? FileName { get; init; }

    /// <summary>Gets the list of the program's arguments. No shell interprets them.</summary>
    /// <value>None by default. They must not contain the character NUL.</value>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Gets the child's working directory. If not set, the child uses the parent's working
    /// directory.</summary>
    /// <value>Null by default: the parent's.</value>
    public string? WorkingDirectory { get; init; }

    /// <summary>Gets the environment variables to set for the child. The child inherits all other environment variables
    /// from its parent. A <c>null</c> value removes an environment variable.</summary>
    /// <value>None by default. Names must not be empty or contain <c>=</c>, and names and values must not contain the
    /// character NUL.</value>
    public IReadOnlyDictionary<string, string?> Environment { get; init; } = new Dictionary<string, string?>();

    /// <summary>Gets the name of the start action that the child runs before it joins the group. The name must be in
    /// the child's <c>StartActions</c>. If the action throws, the child fails to start.</summary>
    /// <value>Null by default: none.</value>
    public string? StartAction { get; init; }

    /// <summary>Gets the string that is passed to the start action, of at most 65,536 characters.</summary>
    /// <value>Null by default; at most 65,536 characters.</value>
    public string? StartArgument { get; init; }

    /// <summary>Gets the seed for the child's random choices, which becomes its
    /// <c>NodeOptions.RandomSeed</c>.</summary>
    /// <value>Null by default: a random seed.</value>
    public ulong? RandomSeed { get; init; }

    /// <summary>Gets how long the child may take to start. After that, startup fails and the process is
    /// killed.</summary>
    /// <value>30 seconds by default; above zero and at most one day.</value>
    /// <remarks>If several children start together, the timeout of each child begins when its own process starts. Once
    /// all children are ready, the members of the group get the same time again to add them to their views.</remarks>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets how long the child may take to shut down before it is killed.</summary>
    /// <value>5 seconds by default; zero to one day.</value>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets a value indicating whether members other than the parent may shut the child down.</summary>
    /// <value>False by default.</value>
    public bool AllowRemoteStop { get; init; }

    /// <summary>Gets a thread-safe callback that receives each line that the child prints. A slow callback can block
    /// the child's output. If not set, the lines are logged.</summary>
    /// <value>Null by default: the lines are logged (log events 1510 and 1511).</value>
    public Action<NodeOutputLine>? Output { get; init; }

    /// <summary>Gets the launcher that starts this child. If not set, the parent uses its option
    /// <c>Processes:Launcher</c>.</summary>
    /// <value>Null by default: <see cref="ProcessSettings.Launcher"/>.</value>
    public INodeLauncher? Launcher { get; init; }

    internal void ThrowIfInvalid()
    {
        bool isNamed = Name is null || Protocol.NameRules.IsValid(Name);
        Check(isNamed, nameof(Name), $"must have {NodeOptionsValidator.NameRule}, not '{Name}'");
        Check(Listen is not { IsNone: true }, nameof(Listen), "must be an address or null");
        Check(FileName is not "", nameof(FileName), "must not be empty");
        Check(
            Arguments is not null && !Arguments.Contains(null!), nameof(Arguments), "must not be null or contain null");
        Check(Environment is not null, nameof(Environment), "must not be null");
        CheckTexts();
        Check(StartAction is not "", nameof(StartAction), "must not be empty");
        Check(StartArgument is not { Length: > 65_536 }, nameof(StartArgument), "must have at most 65,536 characters");
        TimeSpan day = TimeSpan.FromDays(1);
        bool inTime = StartTimeout > TimeSpan.Zero && StartTimeout <= day;
        Check(inTime, nameof(StartTimeout), "must be above 0 and at most one day");
        Check(StopGrace >= TimeSpan.Zero && StopGrace <= day, nameof(StopGrace), "must be from 0 to one day");
    }

    /// <summary>Rejects text that would not reach the child unchanged. A NUL ends a string, an equals sign ends a
    /// variable's name, and an unpaired surrogate cannot be encoded.</summary>
    private void CheckTexts()
    {
        CheckText(FileName, nameof(FileName));
        CheckText(WorkingDirectory, nameof(WorkingDirectory));
        CheckPairs(StartAction, nameof(StartAction));
        CheckPairs(StartArgument, nameof(StartArgument));
        for (int i = 0; i < Arguments.Count; i++)
        {
            CheckText(Arguments[i], $"{nameof(Arguments)}[{i}]");
        }

        foreach ((string name, string? value) in Environment)
        {
            string variable = $"{nameof(Environment)}[\"{PrintableText.From(name)}\"]";
            bool isName = name.Length > 0 && !name.AsSpan().ContainsAny('=', '\0');
            Check(isName, variable, "must have a name that is not empty and contains neither '=' nor NUL");
            CheckPairs(name, variable);
            CheckText(value, variable);
        }
    }

    private static void CheckText(string? text, string property)
    {
        Check(text?.Contains('\0') != true, property, "must not contain the character NUL");
        CheckPairs(text, property);
    }

    private static void CheckPairs(string? text, string property)
    {
        for (int i = 0; i < text?.Length; i++)
        {
            bool isWhole = Rune.TryGetRuneAt(text, i, out Rune rune);
            Check(isWhole, property, "must not contain an unpaired surrogate character");
            i += rune.Utf16SequenceLength - 1;
        }
    }

    private static void Check(bool valid, string property, string problem)
    {
        if (!valid)
        {
            throw new ArgumentException($"{nameof(NodeProcessOptions)}.{property} {problem}.", property);
        }
    }
}
