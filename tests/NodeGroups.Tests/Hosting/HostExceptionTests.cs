using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Harness;

namespace NodeGroups.Tests;

/// <summary>Exceptions of a stand-alone host's own code.</summary>
internal sealed class HostExceptionTests
{
    private const string OwnFrame = $"at NodeGroups.Tests.{nameof(HostExceptionTests)}.";
    private const int StopFailed = 1005;

    private static readonly RpcMethod<string, string> s_fail = RpcMethod.Create<string, string>("test.fail");

    [TestCase("configure", NodeExitCode.Failure)]
    [TestCase("transport", NodeExitCode.AddressUnavailable)]
    [TestCase("action", NodeExitCode.StartActionFailed)]
    public async Task Failed_startup_should_print_the_stack_trace_before_the_error(string place, int exitCode)
    {
        using StringWriter error = new();
        NodeHostOptions host = new()
        {
            Error = error,
            Configure = options => options.TransportFactory = place switch
            {
                "configure" => throw new IOException("no stock"),
                "transport" => new BrokenFactory(),
                _ => new InMemoryNetwork(),
            },
            OnStart = static (_, _) => throw new IOException("no stock"),
        };

        Assert.That(await NodeHost.RunAsync([], host), Is.EqualTo(exitCode));

        Assert.That(error.ToString(), Does.Contain(OwnFrame));
        Assert.That(error.ToString().TrimEnd().Split('\n')[^1], Does.StartWith("error: ").And.EndWith("no stock"));
    }

    [Test]
    public async Task Host_without_a_logger_should_print_the_exception_of_a_handler()
    {
        using CancellationTokenSource stop = new(TimeSpan.FromMinutes(1));
        using StringWriter error = new();
        Node? started = null;
        ILoggerFactory? configured = null;
        NodeHostOptions host = new()
        {
            Error = error,
            Output = TextWriter.Null,
            Configure = options => configured = options.LoggerFactory,
            OnStart = async (node, token) =>
            {
                started = (Node)node;
                node.Handle(s_fail, static (_, _, _) => throw new IOException("no stock"));
                await node.All.CallAllAsync(s_fail, "", token);
                await stop.CancelAsync();
            },
        };

        await NodeHost.RunAsync([], host, stop.Token);
        await started!.FlushLogAsync();

        Assert.That(error.ToString(), Does.StartWith("warning: ").And.Contain("no stock").And.Contain(OwnFrame));
        Assert.That(configured, Is.SameAs(NullLoggerFactory.Instance), "A program may test for the default.");
    }

    [Test]
    [Category("Slow")]
    public async Task Standard_error_that_nobody_reads_should_not_block_standard_output()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        ProcessStartInfo start = new(Processes.SpawnFixture.ChildFile, ["--start", "fill-error-pipe"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = OwnedProcess.Launch(start);

        // The host has started to write the exception, and cannot finish.
        await process.StandardError.BaseStream.ReadExactlyAsync(new byte[1], limit.Token);
        await process.StandardInput.WriteLineAsync("alive");

        Assert.That(await process.StandardOutput.ReadLineAsync(limit.Token), Is.EqualTo("alive"));
    }

    [Test]
    public async Task Callback_of_the_token_of_a_start_action_should_be_logged()
    {
        IOException failure = new();
        TaskCompletionSource registered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenSource stop = new();
        using AwaitedLog log = new();
        NodeHostOptions host = new()
        {
            Output = TextWriter.Null,
            Configure = options => options.LoggerFactory = log,
            OnStart = (_, token) =>
            {
                token.Register(() => throw failure);
                registered.SetResult();
                return default;
            },
        };
        Task<int> running = NodeHost.RunAsync([], host, stop.Token);
        await registered.Task.OrTimeoutAsync();

        await stop.CancelAsync();

        Assert.That(await running, Is.EqualTo(NodeExitCode.Success));
        Assert.That((await log.FirstAsync(StopFailed)).Exception?.GetBaseException(), Is.SameAs(failure));
    }

    private sealed class BrokenFactory : ITransportFactory
    {
        public ValueTask<ITransport> OpenAsync(TransportContext context, CancellationToken cancellationToken) =>
            throw new TransportException("no stock");
    }
}
