using System.Diagnostics;
using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>The hub that keeps its server's thread pool busy, or sends at a steady rate.</summary>
internal sealed class BusyHub : Hub
{
    public const string Path = "/busy";

    /// <summary>The clients' method, which takes the timestamp at which a message was due, and its text.</summary>
    public const string Method = "Take";

    /// <summary>The messages in a second.</summary>
    public const int Rate = 100;

    private const string Group = "room";
    private const int BlockingItems = 30;

    private static readonly string s_text = new('x', 5000);

    public Task Join() => Groups.AddToGroupAsync(Context.ConnectionId, Group);

    /// <summary>Queues work items again and again, each of which blocks its thread for 100 ms.</summary>
    public void Block(int seconds)
    {
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < BlockingItems; i++)
        {
            ThreadPool.QueueUserWorkItem(Work);
        }

        void Work(object? state)
        {
            Waiting.For(TimeSpan.FromMilliseconds(100), CancellationToken.None);
            if (Stopwatch.GetElapsedTime(start).TotalSeconds < seconds)
            {
                ThreadPool.QueueUserWorkItem(Work);
            }
        }
    }

    /// <summary>Awaits each send. What it has not sent when the time is over would be late anyway.</summary>
    public async Task Send(int seconds)
    {
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < seconds * Rate && Stopwatch.GetElapsedTime(start).TotalSeconds < seconds + 1; i++)
        {
            long due = start + (i * Stopwatch.Frequency / Rate);
            await Task.Delay(TimeSpan.FromTicks(Math.Max(0, -Stopwatch.GetElapsedTime(due).Ticks)));
            await Clients.Group(Group).SendAsync(Method, due, s_text);
        }
    }
}
