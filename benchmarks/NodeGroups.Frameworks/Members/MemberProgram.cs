using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using NodeGroups.Benchmarks.Backplanes;

namespace NodeGroups.Frameworks;

/// <summary>The process of one member. It answers each line of its input with a line of numbers, and ends with its input.</summary>
internal sealed class MemberProgram(IClusterMember member)
{
    public const string Name = "member";

    private const int PayloadBytes = 100;

    /// <summary>The milliseconds that each timed message has taken. The processes of one machine share the clock.</summary>
    private readonly ConcurrentQueue<double> _latencies = [];
    private long _received;

    public static string[] Frameworks { get; } = ["NodeGroups", "Akka.NET", "Orleans"];

    /// <param name="arguments">The framework, the index, the ports, the address of Redis, and whether the timers are short.</param>
    public static async Task RunAsync(string[] arguments)
    {
        IClusterMember member = Array.IndexOf(Frameworks, arguments[0]) switch
        {
            0 => new NodeGroupsMember(),
            1 => new AkkaMember(),
            _ => new OrleansMember(),
        };
        MemberProgram program = new(member);
        MemberSettings settings = new(Parse(arguments[1]), Array.ConvertAll(arguments[2].Split(','), Parse), arguments[3], bool.Parse(arguments[4]));
        await member.StartAsync(settings, program.OnMessage);

        // The input has a thread of its own, because it would block one of the pool.
        while (await Task.Factory.StartNew(Console.ReadLine, default, TaskCreationOptions.LongRunning, TaskScheduler.Default) is { } line)
        {
            string[] words = line.Split(' ');
            Console.WriteLine(string.Join(' ', await program.AnswerAsync(words[0], Parse(words[1]))));
        }
    }

    private static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    /// <returns>One if the condition has become true in time, and otherwise zero.</returns>
    private static async Task<double[]> WaitAsync(Func<bool> condition, int pollMilliseconds, int limitSeconds)
    {
        long start = Stopwatch.GetTimestamp();
        while (!condition() && Stopwatch.GetElapsedTime(start).TotalSeconds < limitSeconds)
        {
            await Task.Delay(pollMilliseconds);
        }

        return [condition() ? 1 : 0];
    }

    private async Task<double[]> AnswerAsync(string order, int number) => order switch
    {
        "await-members" => await WaitAsync(() => member.Members == number, pollMilliseconds: 20, limitSeconds: 120),
        "await-messages" => await WaitAsync(() => Volatile.Read(ref _received) >= number, pollMilliseconds: 1, limitSeconds: 5),
        "reset" => Reset(),
        "publish" => await PublishAsync(number, isTimed: false),
        "publish-timed" => await PublishAsync(number, isTimed: true),
        "latencies" => [.. _latencies],
        "call" => await CallAsync(callers: number),
        "compiled" => [JitInfo.GetCompiledMethodCount()],
        _ => throw new ArgumentException($"There is no order {order}.", nameof(order)),
    };

    private double[] Reset()
    {
        _latencies.Clear();
        return [Interlocked.Exchange(ref _received, 0)];
    }

    private void OnMessage(ReadOnlyMemory<byte> message)
    {
        if (BinaryPrimitives.ReadInt64LittleEndian(message.Span) is not 0 and var sent)
        {
            _latencies.Enqueue(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }

        Interlocked.Increment(ref _received);
    }

    /// <summary>Timed messages go one by one, and the others as fast as the framework takes them.</summary>
    private async Task<double[]> PublishAsync(int count, bool isTimed)
    {
        for (int i = 0; i < count; i++)
        {
            byte[] message = new byte[PayloadBytes];
            if (isTimed)
            {
                await Task.Delay(10);
                BinaryPrimitives.WriteInt64LittleEndian(message, Stopwatch.GetTimestamp());
            }

            await member.PublishAsync(message);
        }

        return [count];
    }

    /// <returns>The calls in a second, and their median in milliseconds.</returns>
    private async Task<double[]> CallAsync(int callers)
    {
        Func<byte[], Task> call = await member.FindCalleeAsync(index: 1);
        byte[] argument = new byte[PayloadBytes];
        long start = Stopwatch.GetTimestamp();
        List<double>[] times = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            List<double> own = [];
            while (Stopwatch.GetElapsedTime(start).TotalSeconds < 1)
            {
                long before = Stopwatch.GetTimestamp();
                await call(argument);
                own.Add(Stopwatch.GetElapsedTime(before).TotalMilliseconds);
            }

            return own;
        }));
        return [times.Sum(static own => own.Count) / Stopwatch.GetElapsedTime(start).TotalSeconds, times.SelectMany(static own => own).Median()];
    }
}
