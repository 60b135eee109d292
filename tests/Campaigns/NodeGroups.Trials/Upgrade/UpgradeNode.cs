using System.Diagnostics;
using System.Text.Json;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>A node in a process of <c>tests/Hosts/UpgradeNode</c>, built against one version of the library.</summary>
internal sealed class UpgradeNode : IDisposable
{
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web);

    private readonly RunningProgram _process;
    private readonly bool _ownsProcess;

    private UpgradeNode(string name, RunningProgram process, bool ownsProcess, string address, string id)
    {
        Name = name;
        _process = process;
        _ownsProcess = ownsProcess;
        Address = address;
        Id = id;
    }

    public string Name { get; }

    public string Address { get; }

    public string Id { get; }

    /// <summary>What it saw, once it has ended.</summary>
    public UpgradeReport? Report { get; private set; }

    /// <summary>What it had seen of each capability at the latest check.</summary>
    public Dictionary<string, CapabilityFindings> Findings { get; private set; } = [];

    /// <summary>Returns the capabilities that a program checks.</summary>
    public static async Task<string[]> ListCapabilitiesAsync(string program, CancellationToken cancellationToken)
    {
        using RunningProgram process = Launch([program, "--capabilities"], []);
        process.Input.Close();
        return await process.WaitForExitAsync(cancellationToken) == 0
            ? [.. process.Lines.Where(line => line.Length > 0)]
            : throw new UsageException($"'{program}' did not start.");
    }

    /// <summary>Starts a node that joins through others, in a process of its own.</summary>
    /// <param name="program">The program.</param>
    /// <param name="name">The node's name.</param>
    /// <param name="others">The running nodes.</param>
    /// <param name="variables">Further variables of its environment.</param>
    public static async Task<UpgradeNode> StartAsync(
        string program,
        string name,
        IEnumerable<UpgradeNode> others,
        params IEnumerable<(string Name, string Value)> variables)
    {
        RunningProgram process = Launch([program, name, .. others.Select(other => other.Address)], variables);
        return await ReadStartAsync(name, process, ownsProcess: true);
    }

    /// <summary>Starts a process for many nodes.</summary>
    public static RunningProgram LaunchShared(string program, IEnumerable<(string Name, string Value)> variables) =>
        Launch([program, "--many"], variables);

    /// <summary>Starts a node that joins through others, in a process of <see cref="LaunchShared"/>.</summary>
    public static async Task<UpgradeNode> StartAsync(
        RunningProgram shared, string name, IEnumerable<UpgradeNode> others)
    {
        await shared.Input.WriteLineAsync(
            $"start {name} {string.Join(' ', others.Select(other => other.Address))}");
        return await ReadStartAsync(name, shared, ownsProcess: false);
    }

    /// <summary>Has it run one phase of its checks, and updates <see cref="Findings"/>.</summary>
    public async Task CheckAsync(object request, CancellationToken cancellationToken)
    {
        await _process.Input.WriteLineAsync(JsonSerializer.Serialize(request, s_json));
        string line = await _process.ReadLineAsync(cancellationToken)
            ?? throw new IOException($"{Name} ended during a check.");
        Findings = JsonSerializer.Deserialize<Dictionary<string, CapabilityFindings>>(line, s_json)!;
    }

    /// <inheritdoc cref="ProcessSignals.ThrottleAsync"/>
    public Task ThrottleAsync(Task until) => ProcessSignals.ThrottleAsync(_process.Process.Id, until);

    /// <summary>Has it leave and end.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_ownsProcess)
        {
            _process.Input.Close();
        }
        else
        {
            await _process.Input.WriteLineAsync($"stop {Name}");
        }

        string? line = await _process.ReadLineAsync(cancellationToken);
        if (_ownsProcess)
        {
            await _process.WaitForExitAsync(cancellationToken);
        }

        Report = line is null ? null : JsonSerializer.Deserialize<UpgradeReport>(line, s_json);
    }

    public void Dispose()
    {
        if (_ownsProcess)
        {
            _process.Dispose();
        }
    }

    private static RunningProgram Launch(string[] arguments, IEnumerable<(string Name, string Value)> variables)
    {
        ProcessStartInfo start = new("dotnet", arguments);
        foreach ((string variable, string value) in variables)
        {
            start.Environment[variable] = value;
        }

        return new RunningProgram(start);
    }

    private static async Task<UpgradeNode> ReadStartAsync(string name, RunningProgram process, bool ownsProcess)
    {
        string line = await process.ReadLineAsync()
            ?? throw new UsageException($"'{process.Process.StartInfo.ArgumentList[0]}' did not start a node.");
        string[] words = line.Split(' ');
        return new UpgradeNode(name, process, ownsProcess, words[0], words[1]);
    }
}
