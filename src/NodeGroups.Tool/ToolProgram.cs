using NodeGroups.Runtime;

namespace NodeGroups.Tool;

/// <summary>
/// The CLI's main routine. It parses the arguments, runs one command, and turns failures into exit codes.
/// </summary>
internal static class ToolProgram
{
    /// <summary>Runs the command that the arguments name.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="output">Takes the results.</param>
    /// <param name="error">Takes errors.</param>
    /// <param name="environment">Reads a variable.</param>
    /// <param name="cancellationToken">Ends the command.</param>
    /// <param name="hasReader">Returns whether the output is still read; null if it always is.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> args,
        TextWriter output,
        TextWriter error,
        Func<string, string?> environment,
        CancellationToken cancellationToken,
        Func<bool>? hasReader = null)
    {
        NodeAddress address = default;
        Output errors = new(error, args.TakeWhile(static arg => arg != "--").Contains("--json"));
        try
        {
            Arguments arguments = new(args, environment);
            Output lines = new(output, arguments.IsJson);
            if (arguments.ShowsHelp || arguments.ShowsVersion)
            {
                string text = arguments.ShowsHelp ? arguments.FormatHelp() : $"{AssemblyVersions.Library}\n";
                lines.Text(text.ReplaceLineEndings());
                return ToolExitCode.Ok;
            }

            foreach (string warning in arguments.Warnings)
            {
                errors.Error($"warning: {warning}");
            }

            if (arguments.Command is "key new" or "key show")
            {
                return KeyCommands.Run(arguments, lines);
            }

            address = arguments.FindNodes()[0];
            ClusterSecurity? security = arguments.FindSecurity();
            if (arguments.Command == "watch")
            {
                WatchCommand watch = new(ConnectAsync, Explain, lines, errors, hasReader ?? (static () => true));
                return await watch.RunAsync(cancellationToken);
            }

            await using Session session = await ConnectAsync(cancellationToken);
            return await Find(arguments.Command)(session, cancellationToken);

            async Task<Session> ConnectAsync(CancellationToken cancelled)
            {
                // The watch command outlives nodes, so the seeds folder is read again for each connection.
                MemberClient client = await ListedNodes.ConnectAsync(
                    arguments.FindNodes(),
                    node => MemberClient.ConnectAsync(node, arguments.ClusterId, security, cancelled),
                    chosen: node => address = node);
                return new Session(client, arguments, lines);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ToolExitCode.Interrupted;
        }
        catch (Exception exception) when (Explain(exception) is { } problem)
        {
            errors.Error(problem.Message, problem.ExitCode);
            return problem.ExitCode;
        }
        catch (Exception exception)
        {
            // The runtime ends an unhandled exception by a signal, which Linux drops for a container's process 1.
            errors.Error($"The CLI has a bug: {exception}".ReplaceLineEndings(" "), ToolExitCode.Defect);
            return ToolExitCode.Defect;
        }

        ToolException? Explain(Exception exception) => FailureExplanations.Explain(exception, address);
    }

    private static Func<Session, CancellationToken, Task<int>> Find(string command) => command switch
    {
        "status" => ReportCommands.StatusAsync,
        "members" => ReportCommands.MembersAsync,
        "ping" => CallCommands.PingAsync,
        "call" => CallCommands.CallAsync,
        "send" => CallCommands.SendAsync,
        "values list" or "values get" or "values set" or "values remove" => ValueCommands.RunAsync,
        "cache" or "cache clear" => CacheCommands.RunAsync,
        "cron run" => CronCommands.RunAsync,
        _ => CallCommands.StopAsync,
    };
}
