using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.AspNetCore.Tests.Differential;

/// <summary>Requests that take time: slow and vanishing clients, aborts, timeouts and sockets.</summary>
internal static class StreamCases
{
    /// <summary>They wait for the whole request or response, or answer before the endpoint.</summary>
    private static readonly string[] s_buffers = ["buffered request", "buffered response"];

    /// <summary>An application's own timeout. The outcome is the same if it expires early.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMilliseconds(50);

    public static IEnumerable<Case> All =>
    [
        new("events", "body first second", StreamEventsAsync) { Client = FollowAsync, Excludes = s_buffers },
        new("completed", "aborted: False", static http => EndEarlyAsync(http, http.Response.CompleteAsync))
        {
            Client = ReadAllAndLeaveAsync,
            Excludes = [.. s_buffers, "response cache"],
        },
        new("completed-writer", "aborted: False", static http =>
            EndEarlyAsync(http, () => http.Response.BodyWriter.CompleteAsync().AsTask()))
        {
            Client = ReadAllAndLeaveAsync,
            Excludes = [.. s_buffers, "compression", "http logging", "response cache", "output cache"],
        },
        new("slow-upload", "read first second", ReadSlowlyAsync)
        {
            Client = static visitor => visitor.SendAsync("POST", new TwoParts(() => Reached(visitor))),
            Excludes = [.. s_buffers, "peeked request"],
        },
        new("vanishes-in-upload", "read fails", ReadSlowlyAsync)
        {
            Client = static visitor => VanishAsync(visitor, "POST", new TwoParts(null)),
            Excludes = [.. s_buffers, "peeked request"],
        },
        new("vanishes-before-head", "completed with 499", static http =>
        {
            http.Signal("reached").SetResult();
            return Task.Delay(Timeout.Infinite, http.RequestAborted);
        })
        {
            Client = static visitor => VanishAsync(visitor, "GET", null),
        },
        new("vanishes-in-response", "late write works", WriteAfterAbortAsync)
        {
            Client = LeaveAfterHeadAsync,
            Excludes = s_buffers,
        },
        new("aborts", "client: cut", static http =>
        {
            http.Abort();
            return http.WaitForAbortAsync();
        }),
        new("stalled-and-aborted", "client: cut", static http => OverwhelmAsync(http, isByToken: false))
        {
            Client = StallAsync,
            Excludes = s_buffers,
            IsReset = true,
        },
        new("stalled-and-cancelled", "client: cut", static http => OverwhelmAsync(http, isByToken: true))
        {
            Client = StallAsync,
            Excludes = s_buffers,
            IsReset = true,
        },
        new("times-out", "504", static (CancellationToken aborted) => Task.Delay(Timeout.Infinite, aborted))
        {
            Needs = ["timeouts"],
            Client = TimeOutAsync,
        },
        new("outlasts-deadline", "body late", OutlastDeadlineAsync) { Needs = ["deadline"] },
        new("socket", "write throws InvalidOperationException", static async http =>
        {
            await EchoAsync(http);
            await http.TryAsync("write", () => http.Response.Body.WriteAsync("text"u8.ToArray()).AsTask());
        })
        {
            Needs = ["sockets"],
            Excludes = s_buffers,
            Client = static visitor => ChatAsync(visitor, closes: true),
        },
        new("socket-vanishes", "echo throws WebSocketException", static async http =>
        {
            await http.TryAsync("echo", () => EchoAsync(http));
            await http.WaitForAbortAsync();
        })
        {
            Needs = ["sockets"],
            Excludes = s_buffers,
            Client = static visitor => ChatAsync(visitor, closes: false),
        },
    ];

    private static Task Reached(Visitor visitor) => visitor.Observation.Signal("reached").Task;

    private static async Task StreamEventsAsync(HttpContext http)
    {
        http.Response.ContentType = "text/event-stream";
        await http.Response.Body.FlushAsync();
        await http.Signal("head").Task;
        await http.Response.WriteAsync("first second");
    }

    private static async Task FollowAsync(Visitor visitor)
    {
        using HttpResponseMessage? response = await visitor.OpenAsync(visitor.Create("GET"));
        visitor.Observation.Signal("head").SetResult();
        await visitor.ReadAsync(response);
    }

    /// <summary>Continues its work after the client has got the response and left.</summary>
    private static async Task EndEarlyAsync(HttpContext http, Func<Task> complete)
    {
        await http.Response.WriteAsync("done");
        await complete();
        await http.Signal("left").Task;
        await Task.Delay(s_timeout, http.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        http.Record($"aborted: {http.RequestAborted.IsCancellationRequested}");
    }

    private static async Task ReadAllAndLeaveAsync(Visitor visitor)
    {
        await visitor.ReadAsync(await visitor.OpenAsync(visitor.Create("GET")));
        visitor.Dispose();
        visitor.Observation.Signal("left").SetResult();
    }

    private static async Task ReadSlowlyAsync(HttpContext http)
    {
        await http.Request.Body.ReadExactlyAsync(new byte[TwoParts.First.Length]);
        http.Signal("reached").SetResult();
        try
        {
            http.Record($"read first {await new StreamReader(http.Request.Body).ReadToEndAsync()}");
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            http.Record("read fails");
            await http.WaitForAbortAsync();
        }
    }

    private static async Task VanishAsync(Visitor visitor, string method, HttpContent? body)
    {
        using CancellationTokenSource leaving = new();
        Task sending = visitor.SendAsync(visitor.Create(method, body), leaving.Token);
        await Task.WhenAny(sending, Reached(visitor));
        await leaving.CancelAsync();
        await sending;
    }

    private static async Task WriteAfterAbortAsync(HttpContext http)
    {
        await http.Response.Body.FlushAsync();
        await http.WaitForAbortAsync();
        await http.TryAsync("late write", () => http.Response.WriteAsync("late"));
    }

    private static async Task LeaveAfterHeadAsync(Visitor visitor)
    {
        using HttpResponseMessage? response = await visitor.OpenAsync(visitor.Create("GET"));
        using CancellationTokenSource leaving = new();
        Task reading = response?.Content.CopyToAsync(Stream.Null, leaving.Token) ?? Task.CompletedTask;
        await leaving.CancelAsync();
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Writes until a write exceeds the send timeout, and then disconnects the client as SignalR
    /// does.</summary>
    private static async Task OverwhelmAsync(HttpContext http, bool isByToken)
    {
        byte[] block = Visitor.CreateBytes(60_000);
        using CancellationTokenSource timeout = new();
        await http.Response.Body.FlushAsync();
        await http.Signal("head").Task;
        while (!http.RequestAborted.IsCancellationRequested && !timeout.IsCancellationRequested)
        {
            Task writing = http.Response.Body.WriteAsync(block, timeout.Token).AsTask();
            await writing.WaitAsync(s_timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!writing.IsCompleted)
            {
                Action disconnect = isByToken ? timeout.Cancel : http.Abort;
                disconnect();
                await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

                // A write that has just completed is not cancelled any more.
                if (writing.IsCompletedSuccessfully)
                {
                    http.Abort();
                }

                await http.WaitForAbortAsync();
            }
        }
    }

    /// <summary>Reads nothing until the instances have finished the request.</summary>
    private static async Task StallAsync(Visitor visitor)
    {
        using HttpResponseMessage? response = await visitor.OpenAsync(visitor.Create("GET"));
        visitor.Observation.Signal("head").SetResult();
        await visitor.Observation.Settled;
        await visitor.ReadAsync(response);
    }

    private static async Task TimeOutAsync(Visitor visitor)
    {
        SetDefault(new RequestTimeoutPolicy { Timeout = s_timeout });
        await visitor.SendAsync("GET");
        SetDefault(null);

        void SetDefault(RequestTimeoutPolicy? policy) => Array.ForEach(
            [visitor.Pair.Holder, visitor.Pair.Entry],
            web => web.Services.GetRequiredService<IOptionsMonitor<RequestTimeoutOptions>>()
                .CurrentValue.DefaultPolicy = policy);
    }

    /// <summary>Stands for an endpoint that has disabled its timeout, which the entry's middleware cannot
    /// know.</summary>
    private static async Task OutlastDeadlineAsync(HttpContext http)
    {
        http.Signal(PipelineParts.EntryDeadline).SetResult();
        await Task.Delay(s_timeout, http.RequestAborted);
        await http.Response.WriteAsync("late");
    }

    private static async Task EchoAsync(HttpContext http)
    {
        using WebSocket socket = await http.WebSockets.AcceptWebSocketAsync();
        Memory<byte> buffer = new byte[4096];
        while (await socket.ReceiveAsync(buffer, default) is { MessageType: not WebSocketMessageType.Close } part)
        {
            await socket.SendAsync(buffer[..part.Count], part.MessageType, part.EndOfMessage, default);
        }

        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, "bye", default);
    }

    private static async Task ChatAsync(Visitor visitor, bool closes)
    {
        using WebSocket? socket = await visitor.ConnectAsync(visitor.Path);
        if (socket is not null)
        {
            byte[] echo = new byte[20_000];
            await socket.SendAsync(Visitor.CreateBytes(echo.Length), WebSocketMessageType.Binary, true, default);
            await WebSocketStream.Create(socket, WebSocketMessageType.Binary).ReadExactlyAsync(echo);
            await (closes ? socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default) : Task.CompletedTask);
            visitor.Record($"{Visitor.Describe(echo)} closed with {socket.CloseStatusDescription}");
        }
    }

    /// <summary>A body whose second part follows a signal, or never comes.</summary>
    private sealed class TwoParts(Func<Task>? pause) : HttpContent
    {
        public static byte[] First { get; } = [.. "first "u8];

        protected override Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context) =>
            SerializeToStreamAsync(stream, context, default);

        protected override async Task SerializeToStreamAsync(
            Stream stream, System.Net.TransportContext? context, CancellationToken cancellationToken)
        {
            await stream.WriteAsync(First, cancellationToken);
            await stream.FlushAsync(cancellationToken);
            await (pause?.Invoke() ?? Task.Delay(Timeout.Infinite, cancellationToken));
            await stream.WriteAsync("second"u8.ToArray(), cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
