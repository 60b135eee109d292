using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;
using NodeGroups.Values;

namespace NodeGroups.Processes;

/// <summary>
/// Starts the node of a stand-alone host or child: joins the cluster, runs the program's start actions, and then joins
/// the groups.
/// </summary>
internal static class HostStart
{
    /// <exception cref="HostStartException">The node did not start. Nothing is left running.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. Nothing is left running.</exception>
    public static async Task<Node> StartAsync(
        HostPlan plan, NodeHostOptions host, Action<Node>? prepare, CancellationToken cancellationToken)
    {
        NodeStartAction? action = null;
        if (plan.StartAction is { } name && !host.StartActions.TryGetValue(name, out action))
        {
            string known = host.StartActions.Count == 0 ? "none" : string.Join(", ", host.StartActions.Keys);
            throw new HostStartException(
                NodeExitCode.StartRefused,
                $"This program has no start action named '{name}'. Available start actions: {known}.");
        }

        // Before the node listens, so that an unknown strategy fails early.
        host.Configure?.Invoke(plan.Options);
        plan.Options.GroupDefaults = plan.GroupDefaults is { } data ? plan.Read(data) : plan.Options.GroupDefaults;
        if (plan.Options.LoggerFactory is NullLoggerFactory)
        {
            // Only after Configure, which may test for the default before it sets its own log.
            plan.Options.LoggerFactory = plan.FallbackLog ?? plan.Options.LoggerFactory;
            PrintVariableWarnings(plan);
        }

        GroupOptions[] options = [.. plan.Groups.Select(group => plan.Read(group))];
        StartPlan start = host.ChangeStart?.Invoke(plan.Start) ?? plan.Start;
        start = start with { IsStarting = host.OnStart is not null || action is not null };
        Node node = await ListenAsync(plan.Options, start, cancellationToken).ConfigureAwait(false);
        try
        {
            prepare?.Invoke(node);
            await RunActionsAsync(node, plan, host, action, cancellationToken).ConfigureAwait(false);
            if (start.IsStarting)
            {
                node.Runtime.Execute(new AnnounceStarted());
            }

            for (int i = 0; i < options.Length; i++)
            {
                await JoinAsync(node, plan.Groups[i], options[i], cancellationToken).ConfigureAwait(false);
            }

            node.CreateReadyFile();
            return node;
        }
        catch (NodeOptionsException exception)
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw new HostStartException(NodeExitCode.Usage, string.Join(" ", exception.Problems), exception);
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Describes an unexpected error by its innermost exception. Outer exceptions, such as that of a type initializer,
    /// only say where it occurred.
    /// </summary>
    public static string Explain(Exception exception) =>
        ExceptionText.Describe(exception.GetBaseException());

    private static void PrintVariableWarnings(HostPlan plan)
    {
        if (plan.Options.VariableWarnings is { } warnings)
        {
            foreach (string warning in warnings)
            {
                ErrorOutput.WriteLine(plan.Error ?? TextWriter.Null, $"warning: {warning}");
            }
        }
    }

    private static async Task<Node> ListenAsync(
        NodeOptions options, StartPlan start, CancellationToken cancellationToken)
    {
        if (options.Advertise is { } advertised && Wildcard.Is(advertised.Host))
        {
            throw new HostStartException(
                NodeExitCode.Usage,
                $"--advertise {advertised} is a wildcard address, which other nodes cannot connect to. "
                + "Pass a specific address as --advertise HOST[:PORT], for example --advertise 192.168.1.10.");
        }

        try
        {
            return await NodeStart.RunAsync(options, start, cancellationToken).ConfigureAwait(false);
        }
        catch (NodeOptionsException exception)
        {
            // Join the problems, because the last line must name the cause. The arguments were checked earlier.
            throw new HostStartException(NodeExitCode.Usage, string.Join(" ", exception.Problems), exception)
            {
                IsArgumentError = false,
            };
        }
        catch (TransportException exception)
        {
            throw new HostStartException(NodeExitCode.AddressUnavailable, exception.Message, exception)
            {
                IsProgramError = options.TransportFactory is not (null or TcpTransportFactory),
            };
        }
        catch (DataFolderException exception)
        {
            throw new HostStartException(NodeExitCode.DataFolderUnavailable, exception.Message, exception);
        }
        catch (JoinFailedException exception)
        {
            throw new HostStartException(NodeExitCode.JoinFailed, exception.Message, exception);
        }
    }

    /// <summary>Runs the actions on another thread, and stops waiting for one that ignores its token.</summary>
    private static async Task RunActionsAsync(
        Node node, HostPlan plan, NodeHostOptions host, NodeStartAction? action, CancellationToken cancellationToken)
    {
        CancellationToken stop = GuardCallbacks(node, cancellationToken);
        try
        {
            await Task.Run(RunAsync, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HostStartException(
                NodeExitCode.StartActionFailed, ExceptionText.Describe(exception), exception)
            {
                IsProgramError = true,
            };
        }

        async Task RunAsync()
        {
            if (host.OnStart is { } onStart)
            {
                await onStart(node, stop).ConfigureAwait(false);
            }

            if (action is not null)
            {
                await action(node, plan.StartArgument, stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns a token that follows the host's, and logs the exceptions of its callbacks. The program may use
    /// it for as long as the host runs.</summary>
    private static CancellationToken GuardCallbacks(Node node, CancellationToken cancellationToken)
    {
        CancellationTokenSource source = new();
        cancellationToken.UnsafeRegister(Cancel, null);
        return source.Token;

        void Cancel(object? state)
        {
            try
            {
                source.Cancel();
            }
            catch (AggregateException exception)
            {
                NodeLog.StopFailed(node.Context.Logger, "a cancellation callback of the start action", exception);
            }
        }
    }

    private static async Task JoinAsync(
        Node node, GroupStart group, GroupOptions options, CancellationToken cancellationToken)
    {
        try
        {
            if (group.Members is { } members)
            {
                node.Groups.Put(group.Name, [.. members, node.Address], options);
            }
            else
            {
                await node.JoinAsync(group.Name, options, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ArgumentException exception)
        {
            throw new HostStartException(
                NodeExitCode.Usage, $"Could not join the group '{group.Name}': {exception.Message}", exception);
        }
        catch (InvalidOperationException exception)
        {
            throw new HostStartException(NodeExitCode.StartActionFailed, exception.Message, exception);
        }
    }
}
