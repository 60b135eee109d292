using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.Trials;

/// <summary>Lets each instance of <c>tests/Hosts/RoutingApp</c> forward each kind of request to each other
/// one.</summary>
internal sealed class ForwardingChecks(Action<string> report, CancellationToken end)
{
    /// <summary>Longer than a link may be silent.</summary>
    private const int PauseSeconds = 25;

    public Task RunAsync(IReadOnlyList<RecipeInstance> instances) =>
        Task.WhenAll(
            from entry in instances from holder in instances where entry != holder select RunAsync(entry, holder));

    private async Task RunAsync(RecipeInstance entry, RecipeInstance holder)
    {
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        client.BaseAddress = new Uri(entry.Url, $"jobs/{holder.Name}/");
        byte[] large = RandomNumberGenerator.GetBytes(1_000_000);
        await ExpectAsync("a small request", holder.Name, () => client.GetStringAsync("name", end));
        await ExpectAsync("an echo", true, async () =>
            (await (await PostAsync(large)).Content.ReadAsByteArrayAsync(end)).SequenceEqual(large));
        await ExpectAsync("a small echo", "small", async () =>
            await (await client.PostAsync("echo", new StringContent("small"), end)).Content.ReadAsStringAsync(end));
        await ExpectAsync("a large upload", HttpStatusCode.RequestEntityTooLarge, async () =>
            (await PostAsync(new byte[3_000_000])).StatusCode);
        await ExpectAsync("a failure", "an error", () => client.GetStringAsync("fail", end));
        await ExpectAsync(
            "an idle stream", "before after", () => client.GetStringAsync($"pause?seconds={PauseSeconds}", end));
        foreach (HttpTransportType transport in Enum.GetValues<HttpTransportType>().Skip(1))
        {
            await ExpectAsync($"a hub with {transport}", holder.Name, () => CallHubAsync(entry, holder, transport));
        }

        // Without the header, the server could close the connection while the client is sending.
        Task<HttpResponseMessage> PostAsync(byte[] body)
        {
            HttpRequestMessage request = new(HttpMethod.Post, "echo") { Content = new ByteArrayContent(body) };
            request.Headers.ExpectContinue = true;
            return client.SendAsync(request, end);
        }

        async Task ExpectAsync<T>(string what, T expected, Func<Task<T>> request)
        {
            string result;
            try
            {
                result = $"{await request()}";
            }
            catch (Exception exception) when (exception is HttpRequestException or IOException or WebSocketException)
            {
                result = "an error";
            }

            if (result != $"{expected}")
            {
                report($"From {entry.Name} to {holder.Name}, {what} gives {result} instead of {expected}.");
            }
        }
    }

    private async Task<string> CallHubAsync(RecipeInstance entry, RecipeInstance holder, HttpTransportType transport)
    {
        Uri url = new(entry.Url, "hub");
        await using HubConnection hub = new HubConnectionBuilder().WithUrl(url, transport, options =>
        {
            options.Proxy = new WebProxy();
            options.HttpMessageHandlerFactory = inner => new NegotiatesAt(holder.Url, inner);
        }).Build();
        await hub.StartAsync(end);
        return await hub.InvokeAsync<string>("Name", end);
    }

    private sealed class NegotiatesAt(Uri holder, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath.EndsWith("negotiate", StringComparison.Ordinal))
            {
                request.RequestUri = new Uri(holder, request.RequestUri.PathAndQuery);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
