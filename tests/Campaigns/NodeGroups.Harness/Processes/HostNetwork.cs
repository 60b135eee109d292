using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Harness;

/// <summary>Several hosts on this machine: network namespaces behind a router that can drop the packets between
/// two of them. Needs Linux, root and <c>ip</c> of iproute2.</summary>
/// <remarks>They reach each other and nothing else. Disposing removes them; a program that is killed leaves them
/// behind, named <c>nodegroups-</c>, its process id and numbers for the network and the host.</remarks>
public sealed class HostNetwork : IDisposable
{
    private const int CommandMilliseconds = 30_000;
    private const string Gateway = "10.77.0.1";

    /// <summary>Settings of the hosts that take the place of this machine's: <c>ip netns exec</c> sees to it.</summary>
    private const string SettingsFolder = "/etc/netns";

    private const int NetworkNamespace = 0x40000000;

    private static int s_networks;

    private readonly string _prefix = string.Create(
        CultureInfo.InvariantCulture, $"nodegroups-{Environment.ProcessId}-{Interlocked.Increment(ref s_networks)}-");

    private readonly List<string> _names = [];
    private readonly List<string> _cuts = [];

    /// <summary>The first host of the second site; above all hosts if there is none.</summary>
    private readonly int _firstFarHost;

    private int _queues;

    private HostNetwork(int firstFarHost) => _firstFarHost = firstFarHost;

    private string Router => _prefix + "router";

    private string FarRouter => _prefix + "far-router";

    /// <summary>Creates hosts that all reach each other.</summary>
    /// <param name="hosts">1 to 200.</param>
    /// <exception cref="UsageException">The user may not create hosts.</exception>
    /// <exception cref="IOException">The system does not allow it.</exception>
    public static HostNetwork Create(int hosts) => Create(hosts, hosts, link: null);

    /// <summary>Creates two sites with half of the hosts each. All their packets to each other share one link, in whose
    /// queue they wait for up to 100 ms.</summary>
    /// <param name="hosts">2 to 200.</param>
    /// <param name="link">The bytes a second in each direction.</param>
    /// <remarks>Only the hosts of the first site can be cut or removed.</remarks>
    public static HostNetwork CreateTwoSites(int hosts, long link) => Create(hosts, (hosts + 1) / 2, link);

    /// <summary>Gets the IP address of a host.</summary>
    public static string AddressOf(int host) =>
        string.Create(CultureInfo.InvariantCulture, $"10.77.0.{host + 2}");

    /// <summary>Returns the name of a host's site.</summary>
    public string SiteOf(int host) => host < _firstFarHost ? "near" : "far";

    /// <summary>Gives a host further addresses, those of hosts that do not exist.</summary>
    public void AddAddresses(int host, IEnumerable<int> numbers)
    {
        string[] addresses = [.. numbers.Select(AddressOf)];
        RunAll(Router, addresses.Select(address => $"route add {address}/32 dev {WireOf(host)}"));
        RunAll(NameOf(host), addresses.Select(address => $"addr add {address}/32 dev eth0"));
    }

    /// <summary>Has a program run on a host.</summary>
    /// <param name="program">The program.</param>
    /// <param name="host">The number of the host.</param>
    /// <param name="isIdle">Whether it only gets the processor time that the other hosts leave.</param>
    public void Place(ProcessStartInfo program, int host, bool isIdle = false)
    {
        string[] priority = isIdle ? ["nice", "-n", "19"] : [];
        string[] command = ["netns", "exec", NameOf(host), .. priority, program.FileName];
        for (int i = 0; i < command.Length; i++)
        {
            program.ArgumentList.Insert(i, command[i]);
        }

        program.FileName = "ip";
    }

    /// <summary>Has programs that start on a host later resolve names as a file <c>resolv.conf</c> states.</summary>
    public void SetNameServer(int host, string settings)
    {
        string folder = Path.Combine(SettingsFolder, NameOf(host));
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, "resolv.conf"), settings);
    }

    /// <summary>Opens a socket of a host for this program, which runs on none.</summary>
    public Socket OpenSocket(int host, SocketType type)
    {
        Socket? socket = null;

        // A socket stays where the thread was that opened it.
        Thread visitor = new(() =>
        {
            using SafeFileHandle place = File.OpenHandle($"/run/netns/{NameOf(host)}", share: FileShare.ReadWrite);
            socket = Enter(place, NetworkNamespace) == 0 ? new Socket(AddressFamily.InterNetwork, type, 0) : null;
        });
        visitor.Start();
        visitor.Join();
        return socket ?? throw new IOException($"This program may not enter the host {host}.");
    }

    /// <summary>Limits what a host can send. Its packets wait in one queue, for up to 100 ms.</summary>
    public void LimitUpload(int host, long bytesPerSecond) => Limit(NameOf(host), "eth0", bytesPerSecond);

    /// <summary>Changes the bytes a second of the link between two sites, in each direction.</summary>
    public void LimitSites(long bytesPerSecond)
    {
        Limit(Router, "sites", bytesPerSecond);
        Limit(FarRouter, "sites", bytesPerSecond);
    }

    /// <summary>Drops all packets to a host, which has gone.</summary>
    public void Remove(int host) => RunAll(Router, [$"rule add to {AddressOf(host)} blackhole"]);

    /// <summary>Drops all packets between pairs of hosts, both ways, without a word to the senders.</summary>
    public void Cut(IEnumerable<(int One, int Other)> pairs)
    {
        string[] cuts =
            [.. pairs.SelectMany(pair => (string[])[Rule(pair.One, pair.Other), Rule(pair.Other, pair.One)])];
        _cuts.AddRange(cuts);
        RunAll(Router, cuts.Select(cut => $"rule add {cut}"));

        static string Rule(int from, int to) => $"from {AddressOf(from)} to {AddressOf(to)} blackhole";
    }

    /// <summary>Lets all packets pass again.</summary>
    public void Open()
    {
        RunAll(Router, _cuts.Select(cut => $"rule del {cut}"));
        _cuts.Clear();
    }

    public void Dispose()
    {
        foreach (string name in _names)
        {
            Run(["netns", "del", name]);
            string settings = Path.Combine(SettingsFolder, name);
            if (Directory.Exists(settings))
            {
                Directory.Delete(settings, recursive: true);
            }
        }

        _names.Clear();
    }

    private static HostNetwork Create(int hosts, int firstFarHost, long? link)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            throw new UsageException("This command needs Linux, root, and ip of iproute2.");
        }

        HostNetwork network = new(firstFarHost);
        try
        {
            network.AddRouter(network.Router);
            if (link is { } bytesPerSecond)
            {
                network.AddFarSite(bytesPerSecond);
            }

            for (int host = 0; host < hosts; host++)
            {
                network.Connect(host);
            }

            return network;
        }
        catch
        {
            network.Dispose();
            throw;
        }
    }

    /// <remarks>A new handle drops the former queue. At a hundredth of its rate, that would block the link for ten seconds.</remarks>
    private void Limit(string name, string device, long bytesPerSecond) => Run(
    [
        "netns", "exec", name, "tc", "qdisc", "replace", "dev", device, "root", "handle", $"{++_queues}:", "tbf",
        "rate", $"{bytesPerSecond}bps", "burst", $"{Math.Max(8192, bytesPerSecond / 1000)}", "latency", "100ms",
    ]);

    private string NameOf(int host) => string.Create(CultureInfo.InvariantCulture, $"{_prefix}{host}");

    private static string WireOf(int host) => string.Create(CultureInfo.InvariantCulture, $"host{host}");

    private void Add(string name)
    {
        Run(["netns", "add", name]);
        _names.Add(name);
        RunAll(name, ["link set lo up"]);
    }

    private void AddRouter(string name)
    {
        Add(name);
        Run(["netns", "exec", name, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]);
    }

    private void AddFarSite(long bytesPerSecond)
    {
        AddRouter(FarRouter);
        RunAll(Router, [$"link add sites type veth peer name sites netns {FarRouter}"]);
        foreach ((string router, int own, int other) in ((string, int, int)[])[(Router, 1, 2), (FarRouter, 2, 1)])
        {
            RunAll(router, [$"addr add 10.77.1.{own}/30 dev sites", "link set sites up", $"route add 10.77.0.0/24 via 10.77.1.{other}"]);
        }

        LimitSites(bytesPerSecond);
    }

    private void Connect(int host)
    {
        string name = NameOf(host);
        string wire = WireOf(host);
        Add(name);
        RunAll(
            host < _firstFarHost ? Router : FarRouter,
            [
                $"link add {wire} type veth peer name eth0 netns {name}",
                $"addr add {Gateway}/32 dev {wire}",
                $"link set {wire} up",
                $"route add {AddressOf(host)}/32 dev {wire}",
            ]);
        RunAll(
            name,
            [
                $"addr add {AddressOf(host)}/32 dev eth0",
                "link set eth0 up",
                $"route add {Gateway}/32 dev eth0",
                $"route add default via {Gateway}",
            ]);
    }

    [DllImport("libc", EntryPoint = "setns")]
    private static extern int Enter(SafeFileHandle place, int kind);

    private static void RunAll(string name, IEnumerable<string> commands) =>
        Run(["-n", name, "-batch", "-"], string.Join('\n', commands));

    private static void Run(string[] arguments, string input = "")
    {
        ProcessStartInfo start = new("ip", arguments) { RedirectStandardInput = true, RedirectStandardError = true };
        using Process ip = OwnedProcess.Launch(start);
        ip.StandardInput.Write(input);
        ip.StandardInput.Close();
        Task<string> problem = ip.StandardError.ReadToEndAsync();
        if (!ip.WaitForExit(CommandMilliseconds))
        {
            throw new IOException($"'ip {string.Join(' ', arguments)}' has not ended.");
        }

        if (ip.ExitCode != 0)
        {
            throw new IOException($"'ip {string.Join(' ', arguments)}' failed: {problem.Result.Trim()}");
        }
    }
}
