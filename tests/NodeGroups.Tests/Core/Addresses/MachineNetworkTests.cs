using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Tests.Processes;

namespace NodeGroups.Tests.Transport;

/// <summary>Host programs that find each other by the names and addresses of their machine: a network namespace with
/// name files of its own.</summary>
[Platform("Linux", Reason = "There are no such namespaces elsewhere.")]
[Category("Slow")]
internal sealed class MachineNetworkTests
{
    private const string LocalNames = "127.0.0.1 localhost\n";

    /// <summary>The machine has 10.78.0.1, 2001:db8::1 and fe80::1. Packets to 10.78.0.2 and 2001:db8::2 are
    /// lost.</summary>
    private const string Network = """
        set -e
        ip link set lo up
        ip link add near type veth peer name far
        ip link set near addrgenmode none
        ip link set far addrgenmode none
        ip link set near up
        ip link set far up
        ip addr add 10.78.0.1/24 dev near
        ip addr add 2001:db8::1/64 dev near nodad
        ip addr add fe80::1/64 dev near nodad
        ip neigh add 10.78.0.2 lladdr 02:00:00:00:00:02 dev near
        ip neigh add 2001:db8::2 lladdr 02:00:00:00:00:02 dev near
        """;

    private static readonly string[] s_namespace =
        ["--user", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];

    [Test]
    public Task Second_address_of_a_seed_node_should_be_dialled_when_the_first_does_not_answer() =>
        AssertJoinsAsync(
            first: "--ip 10.78.0.1 --port 7400",
            second: "--seed pair:7400",
            names: "2001:db8::2 pair\n10.78.0.1 pair\n");

    [Test]
    public Task Seed_nodes_should_be_dialled_while_the_name_server_does_not_answer_for_others() =>
        AssertJoinsAsync(
            first: "--ip 10.78.0.1 --port 7400",
            second: $"{string.Concat(Enumerable.Range(0, 16).Select(i => $"--seed lost{i}:7400 "))}"
                + "--seed 10.78.0.1:7400");

    [TestCase("0.0.0.0", "10.78.0.1")]
    [TestCase("::", "[2001:db8::1]")]
    public Task Node_that_listens_at_all_should_be_reached_at_the_only_address_of_its_machine(
        string listen, string address) =>
        AssertJoinsAsync(
            first: $"--ip {listen} --port 7400",
            second: $"--seed {address}:7400");

    /// <summary>Debian gives the name of a machine an address of loopback.</summary>
    [Test]
    public Task Node_that_listens_at_the_name_of_its_machine_should_be_reached_by_others() =>
        AssertJoinsAsync(
            first: "--ip box --port 7400",
            second: "--seed 10.78.0.1:7400",
            names: "127.0.1.1 box\n10.78.0.1 box\n");

    [Test]
    public Task Link_local_address_should_be_reached_when_its_zone_is_that_of_another_machine() =>
        AssertJoinsAsync(
            first: "--ip fe80::1%near --port 7400",
            second: "--ip fe80::1%near --seed [fe80::1%eth7]:7400");

    /// <summary>Starts a host program, and asserts that a second one joins it.</summary>
    private static async Task AssertJoinsAsync(string first, string second, string names = LocalNames)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        using (Process attempt = Start(Network))
        {
            await attempt.WaitForExitAsync(safety.Token);
            if (attempt.ExitCode != 0)
            {
                Assert.Ignore("This machine does not allow new network namespaces, or has no ip of iproute2.");
            }
        }

        using TemporaryFolder folder = new();
        string hosts = folder.Write("hosts", names, executable: false);
        string servers = folder.Write("resolv.conf", "nameserver 10.78.0.2\n", executable: false);
        using Process machine = Start($$"""
            {{Network}}
            mount --bind '{{hosts}}' /etc/hosts
            mount --bind '{{servers}}' /etc/resolv.conf
            export NODEGROUPS_ALLOW_INSECURE_PEERS=true
            "$0" {{first}} | { read -r ready; "$0" {{second}} --join-timeout 20 || echo "exit code $?"; }
            """);
        Assert.That(await machine.StandardOutput.ReadLineAsync(safety.Token), Does.StartWith("ready {"));
    }

    private static Process Start(string script)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "nodegroups-node");
        string[] command = [.. s_namespace, "sh", "-c", script, program];
        return OwnedProcess.Launch(new ProcessStartInfo("unshare", command) { RedirectStandardOutput = true });
    }
}
