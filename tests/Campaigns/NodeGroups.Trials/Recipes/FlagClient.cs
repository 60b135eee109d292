using System.Diagnostics;
using System.Net.Sockets;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>Uses the recipe "Feature flags" as its page does: it sets flags with the command <c>nodegroups</c>, and
/// visits the shop.</summary>
/// <param name="tool">The command <c>nodegroups</c>.</param>
/// <param name="network">The hosts of the instances, if they have any. Each is used from its own host, so that a cut
/// does not come between.</param>
internal sealed class FlagClient(BuiltProgram tool, HostNetwork? network)
{
    /// <summary>The tool's exit code for a write that is not confirmed, and for a value that is missing.</summary>
    private const int Failed = 1;

    /// <summary>Sets a flag through an instance.</summary>
    /// <returns>Whether the write is confirmed.</returns>
    public Task<bool> SetAsync(RecipeInstance instance, string flag, bool isOn, CancellationToken cancellationToken) =>
        RunAsync(instance, ["set", "configuration", KeyOf(flag), isOn ? "true" : "false"], cancellationToken);

    /// <summary>Returns whether an instance has a value for a flag.</summary>
    public Task<bool> HasAsync(RecipeInstance instance, string flag, CancellationToken cancellationToken) =>
        RunAsync(instance, ["get", "configuration", KeyOf(flag)], cancellationToken);

    /// <summary>Returns whether an instance shows the new checkout.</summary>
    public async Task<bool> ShowsNewAsync(RecipeInstance instance, CancellationToken cancellationToken)
    {
        Uri url = instance.Url;
        using Socket socket = network?.OpenSocket(instance.Number, SocketType.Stream)
            ?? new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using HttpClient browser = new(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (context, token) =>
            {
                await socket.ConnectAsync(context.DnsEndPoint, token);
                return new NetworkStream(socket);
            },
        });
        try
        {
            string page = await browser.GetStringAsync(url, cancellationToken);
            bool isNew = page == $"{instance.Name} shows the new checkout.";
            return isNew || page == $"{instance.Name} shows the old checkout."
                ? isNew
                : throw new RecipeFailedException($"{instance.Name} shows neither checkout.");
        }
        catch (HttpRequestException problem)
        {
            throw new RecipeFailedException($"A request to {instance.Name} failed: {problem.Message}");
        }
    }

    private static string KeyOf(string flag) => $"FeatureManagement:{flag}";

    private async Task<bool> RunAsync(RecipeInstance instance, string[] arguments, CancellationToken cancellationToken)
    {
        ProcessStartInfo start = tool.Prepare(["values", .. arguments, "--node", instance.Address]);
        start.RedirectStandardError = true;
        network?.Place(start, instance.Number);
        using RunningProgram command = new(start);
        string problem = await command.Process.StandardError.ReadToEndAsync(cancellationToken);
        int exitCode = await command.WaitForExitAsync(cancellationToken);
        if (exitCode is not (0 or Failed))
        {
            throw new RecipeFailedException(
                $"'nodegroups values {arguments[0]}' failed at {instance.Name}: {problem.Trim()}");
        }

        return exitCode == 0;
    }
}
