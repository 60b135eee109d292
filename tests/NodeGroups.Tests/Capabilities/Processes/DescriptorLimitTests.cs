using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using NodeGroups.Harness;

namespace NodeGroups.Tests.Processes;

/// <summary>Nodes whose process may have few file descriptors.</summary>
[Platform("Linux", Reason = "Elsewhere nothing is known of how many descriptors .NET itself needs.")]
[Category("Slow")]
internal sealed class DescriptorLimitTests
{
    [TestCase(128)]
    [TestCase(192)]
    public async Task Node_should_outlive_more_connections_than_it_has_descriptors(int limit)
    {
        await using SpawnFixture fixture = new();
        Node peer = await fixture.StartAsync();
        using Process host = Start(limit, "--start", "serve", "--stdin", "watch", "--seed", $"{peer.Address}");
        string ready = (await host.StandardOutput.ReadLineAsync(fixture.Token))!;
        Assert.That(ready, Does.StartWith("ready {"));
        NodeAddress address = NodeAddress.Parse(
            JsonDocument.Parse(ready[6..]).RootElement.GetProperty("address").GetString()!);
        await CallAsync(1);
        List<TcpClient> idle = [];
        try
        {
            for (int i = 0; i < limit * 2; i++)
            {
                idle.Add(new TcpClient());
                await idle[^1].ConnectAsync(address.Host, address.Port, fixture.Token);
            }

            Assert.That(await FindAnswerAsync(idle, fixture.Token), Does.Contain("file descriptors (ulimit -n)"));

            // Many at a time: the process needs new threads for them.
            await Task.WhenAll(Enumerable.Range(0, 100).Select(CallAsync));
        }
        finally
        {
            idle.ForEach(client => client.Dispose());
        }

        // After the end of its input, a host has only four seconds until it kills itself.
        ProcessSignals.Terminate(host.Id);
        await host.WaitForExitAsync(fixture.Token);
        Assert.That(host.ExitCode, Is.Zero);

        async Task CallAsync(int number) => Assert.That(
            await peer.CallAsync(address, ChildMethods.Wait, $"{number}", cancellationToken: fixture.Token),
            Is.EqualTo($"{number}"));
    }

    /// <summary>Returns the first message that any of the connections receives.</summary>
    private static async Task<string> FindAnswerAsync(List<TcpClient> clients, CancellationToken cancellationToken)
    {
        await foreach (Task<string> answer in Task.WhenEach(clients.Select(ReadAsync)))
        {
            if (await answer is { Length: > 0 } text)
            {
                return text;
            }
        }

        return string.Empty;

        async Task<string> ReadAsync(TcpClient client)
        {
            using StreamReader reader = new(client.GetStream(), leaveOpen: true);
            return await reader.ReadToEndAsync(cancellationToken);
        }
    }

    private static Process Start(int limit, params string[] args)
    {
        string script = $"ulimit -n {limit}; exec \"$0\" \"$@\"";
        return OwnedProcess.Launch(new ProcessStartInfo("/bin/sh", ["-c", script, SpawnFixture.ChildFile, .. args])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
    }
}
