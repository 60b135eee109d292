using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;

namespace NodeGroups.AspNetCore.Tests.Differential;

internal enum Protocol
{
    Http1,
    Http1WithTls,
    Http2,
}

/// <summary>A client with its own connections and cookies, which records what it receives.</summary>
internal sealed partial class Visitor : IDisposable
{
    private readonly WebApplication _target;
    private readonly Protocol _protocol;
    private readonly HttpClient _client;

    /// <param name="pair">The instances.</param>
    /// <param name="target">The instance that gets the requests.</param>
    /// <param name="protocol">The protocol.</param>
    /// <param name="path">The path of the case's endpoint.</param>
    /// <param name="observation">Gets what the client observes.</param>
    public Visitor(KestrelPair pair, WebApplication target, Protocol protocol, string path, Observation observation)
    {
        (Pair, _target, _protocol, Path, Observation) = (pair, target, protocol, path, observation);
        SocketsHttpHandler handler = KestrelPair.CreateHandler();
        (handler.UseCookies, handler.AllowAutoRedirect, handler.ActivityHeadersPropagator) = (true, false, null);
        handler.Expect100ContinueTimeout = Timeout.InfiniteTimeSpan;
        _client = new HttpClient(handler);
    }

    public KestrelPair Pair { get; }

    public string Path { get; }

    public Observation Observation { get; }

    public static byte[] CreateBytes(int count)
    {
        byte[] bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    public static string Describe(byte[] body) => body.Length < 300 && Ascii.IsValid(body)
        ? Encoding.ASCII.GetString(body)
        : $"{body.Length} bytes {Convert.ToHexString(SHA256.HashData(body), 0, 8)}";

    public void Record(string line) => Observation.Add("client", line);

    /// <param name="line">The method, and optionally a path or a query.</param>
    /// <param name="body">The body.</param>
    /// <param name="headers">Lines such as <c>Accept: text/plain</c>.</param>
    public HttpRequestMessage Create(string line, HttpContent? body = null, params string[] headers)
    {
        string[] words = line.Split(' ', 2);
        string path = words switch
        {
            [_, ['/', ..] whole] => whole,
            [_, string query] => Path + query,
            _ => Path,
        };
        HttpRequestMessage request = new(HttpMethod.Parse(words[0]), UrlOf(_target, path))
        {
            Content = body,
            Version = _protocol == Protocol.Http2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        foreach (string[] header in headers.Concat(CommonHeaders()).Select(static header => header.Split(": ")))
        {
            _ = request.Headers.TryAddWithoutValidation(header[0], header[1])
                || body!.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        return request;
    }

    /// <summary>Addresses a request to the holder, as a load balancer may do.</summary>
    public HttpRequestMessage ToHolder(HttpRequestMessage request)
    {
        request.RequestUri = UrlOf(Pair.Holder, request.RequestUri!.PathAndQuery);
        return request;
    }

    public Task<string> SendAsync(string line, HttpContent? body = null, params string[] headers) =>
        SendAsync(Create(line, body, headers));

    /// <summary>Records a response, and waits until the instances have finished the request.</summary>
    /// <returns>The response's body.</returns>
    public async Task<string> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken = default)
    {
        using HttpResponseMessage? response = await OpenAsync(request, cancellationToken);
        string body = await ReadAsync(response);
        await Observation.Settled;
        return body;
    }

    /// <summary>Records the head of a response.</summary>
    /// <returns>Null if there is no response.</returns>
    public async Task<HttpResponseMessage?> OpenAsync(
        HttpRequestMessage request, CancellationToken cancellationToken = default)
    {
        try
        {
            HttpResponseMessage response =
                await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            Record($"{(int)response.StatusCode} {response.ReasonPhrase}");
            IEnumerable<string> headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .Where(header =>
                    header.Key is not ("Date" or "Age") && (header.Key != "Connection" || response.IsSuccessStatusCode))
                .Select(static header => $"{header.Key}: {string.Join('|', header.Value)}");
            headers.Order(StringComparer.Ordinal).ToList().ForEach(header => Record(RandomText().Replace(header, "*")));
            return response;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            Record("cut");
            return null;
        }
    }

    /// <summary>Records as much of a body as arrives, and whether it is cut.</summary>
    public async Task<string> ReadAsync(HttpResponseMessage? response)
    {
        using MemoryStream body = new();
        bool isCut = false;
        try
        {
            await (response?.Content.CopyToAsync(body) ?? Task.CompletedTask);
        }
        catch (HttpRequestException)
        {
            isCut = true;
        }

        string text = Encoding.UTF8.GetString(body.ToArray());
        if (response is not null)
        {
            // With HTTP/2, Kestrel sends a body for this status, which no client uses.
            byte[] used = response.StatusCode == HttpStatusCode.NotModified ? [] : body.ToArray();
            Record($"body {DescribeWithoutNoise(used)}");
            Record(isCut ? "cut" : "complete");
        }

        return text;
    }

    /// <returns>Null if the server has not accepted the socket.</returns>
    public async Task<WebSocket?> ConnectAsync(string path)
    {
        ClientWebSocket socket = new();
        socket.Options.HttpVersion = _protocol == Protocol.Http2 ? HttpVersion.Version20 : HttpVersion.Version11;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        socket.Options.CollectHttpResponseDetails = true;
        foreach (string[] header in CommonHeaders().Select(static header => header.Split(": ")))
        {
            socket.Options.SetRequestHeader(header[0], header[1]);
        }

        UriBuilder url = new(UrlOf(_target, path)) { Scheme = _protocol == Protocol.Http1 ? "ws" : "wss" };
        await socket.ConnectAsync(url.Uri, _client, default).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Record($"socket {(int)socket.HttpStatusCode} {socket.State}");
        return socket.State == WebSocketState.Open ? socket : null;
    }

    public void Dispose() => _client.Dispose();

    private static IEnumerable<string> CommonHeaders() =>
        ["Host: shop.test", $"traceparent: 00-0af7651916cd43dd8448eb211c80319c-{Recorder.ClientSpan}-01"];

    /// <remarks>The developer exception page shows the stack, whose frames include those of the server.</remarks>
    private static string DescribeWithoutNoise(byte[] body) => Describe(Ascii.IsValid(body)
        ? Encoding.ASCII.GetBytes(RandomText().Replace(Encoding.ASCII.GetString(body).Split("\n   at ")[0], "*"))
        : body);

    /// <summary>Matches protected data, tokens and dates.</summary>
    [GeneratedRegex(@"CfDJ8[\w%-]+|(?<=""connection(Id|Token)"":"")[^""]+|(?<=xpires=)[^;]+")]
    private static partial Regex RandomText();

    private Uri UrlOf(WebApplication web, string path) => KestrelPair.UrlOf(web, path, _protocol != Protocol.Http1);
}
