using System.Diagnostics;
using System.Globalization;
using NodeGroups;
using NodeGroups.Values;

namespace TestChild;

/// <summary>The start actions of the test child, by name.</summary>
internal static class StartActions
{
    public static readonly RpcMethod<string, string> Echo = RpcMethod.Create<string, string>("test.echo");

    public static readonly RpcMethod<string, string> Wait = RpcMethod.Create<string, string>("test.wait");

    public static readonly RpcMethod<string, string> Relay = RpcMethod.Create<string, string>("test.relay");

    public static readonly RpcMethod<string, string> Probe = RpcMethod.Create<string, string>("test.probe");

    public static readonly RpcMethod<string, string> Exit = RpcMethod.Create<string, string>("test.exit");

    public static NodeHostOptions CreateHost() => new()
    {
        StartActions =
        {
            ["serve"] = Serve,
            ["faulty"] = FaultyCode.Serve,
            ["fill-error-pipe"] = FaultyCode.FillErrorPipeAsync,
            ["relay"] = (node, argument, _) =>
            {
                NodeAddress next = NodeAddress.Parse(argument!);
                node.Handle(Relay, (text, _, token) => node.CallAsync(next, Echo, text, null, token));
                return ValueTask.CompletedTask;
            },
            ["throw"] = (_, argument, _) => throw new InvalidOperationException(argument),
            ["exit"] = (_, _, _) =>
            {
                Environment.Exit(9);
                return ValueTask.CompletedTask;
            },
            ["exit-code"] = UseExitCode,
            ["hang"] = async (_, _, _) => await Task.Delay(Timeout.Infinite, CancellationToken.None),
            ["grandchild"] = (_, _, _) =>
            {
                Misbehaviour.StartGrandchild();
                return ValueTask.CompletedTask;
            },
            ["daemon"] = (_, _, _) =>
            {
                Misbehaviour.StartDaemon();
                return ValueTask.CompletedTask;
            },
            ["read"] = async (_, _, cancellationToken) =>
            {
                // It ends with its input, and prints what it has read.
                using Process tool = Process.Start("cat");
                await tool.WaitForExitAsync(cancellationToken);
            },
            ["write-values"] = WriteValuesAsync,
            ["noise"] = MakeNoise,
            ["open-line"] = (_, _, _) =>
            {
                using Stream output = Console.OpenStandardOutput();
                output.Write("\nno end"u8);
                return ValueTask.CompletedTask;
            },
            ["stubborn"] = (_, _, _) =>
            {
                // A thread in the foreground keeps the process alive after Main.
                new Thread(() => new ManualResetEventSlim().Wait()).Start();
                return ValueTask.CompletedTask;
            },
        },
    };

    private static ValueTask Serve(INode node, string? argument, CancellationToken cancellationToken)
    {
        node.Handle(Echo, (text, _, _) => ValueTask.FromResult($"{node.Name}: {text} {argument}"));
        node.Handle(Wait, async (text, _, _) =>
        {
            // Longer than any stop may take when it does not wait for handlers, and far shorter than a drain.
            await Task.Delay(TimeSpan.FromMilliseconds(200), CancellationToken.None);
            return text;
        });
        node.Handle(Probe, (_, _, _) => ValueTask.FromResult(string.Join(
            '\n',
            [
                .. Environment.GetCommandLineArgs(),
                .. Environment.GetEnvironmentVariables().Cast<System.Collections.DictionaryEntry>()
                    .Select(variable => $"{variable.Key}={variable.Value}"),
            ])));
        return ValueTask.CompletedTask;
    }

    /// <summary>Makes the argument the exit code, both after a stop and at a call of <see cref="Exit"/>.</summary>
    private static ValueTask UseExitCode(INode node, string? argument, CancellationToken cancellationToken)
    {
        int exitCode = int.Parse(argument!, CultureInfo.InvariantCulture);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Environment.ExitCode = exitCode;
        node.Handle(Exit, (text, _, _) =>
        {
            Environment.Exit(exitCode);
            return ValueTask.FromResult(text);
        });
        return ValueTask.CompletedTask;
    }

    /// <summary>Writes ever greater numbers to a few keys, and prints each that is stored. The values are so large that
    /// the files switch often.</summary>
    private static async ValueTask WriteValuesAsync(INode node, string? argument, CancellationToken cancellationToken)
    {
        ISharedValues<string> values =
            await node.All.GetValuesAsync(ValueMap.Create<string>("numbers"), cancellationToken);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async key =>
        {
            for (int number = 0; ; number++)
            {
                WriteResult result = await values.SetAsync($"{key}", $"{number,30_000}", cancellationToken);
                Console.WriteLine(result.IsStored ? $"{key} {number}" : "not stored");
            }
        }));
    }

    /// <summary>Writes 100 MB to both streams without regard, then says so.</summary>
    private static ValueTask MakeNoise(INode node, string? argument, CancellationToken cancellationToken)
    {
        using Stream output = Console.OpenStandardOutput();
        using Stream error = Console.OpenStandardError();
        byte[] noise = new byte[1_000_000];
        Array.Fill(noise, (byte)'n');
        for (int i = 79; i < noise.Length; i += 80)
        {
            noise[i] = (byte)'\n';
        }

        for (int i = 0; i < 50; i++)
        {
            output.Write(noise);
            error.Write(noise);
        }

        Console.Error.WriteLine("noise done");
        return ValueTask.CompletedTask;
    }
}
