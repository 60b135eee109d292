using System.Globalization;
using System.Net;

namespace NodeGroups.Benchmarks.Day;

/// <summary>Sends requests through the proxy, and records each. It repeats none.</summary>
internal sealed class Browser(Uri proxy, Journal journal) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        BaseAddress = proxy,
        Timeout = TimeSpan.FromSeconds(20),
    };

    /// <returns>The answer; null if the request has failed.</returns>
    public async Task<Answer?> GetAsync(string path, TimeSpan due, string? cookie = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, path);
        if (cookie is not null)
        {
            request.Headers.Add("Cookie", cookie);
        }

        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request);
            int? port = response.Headers.TryGetValues(ShopProxy.PortHeader, out var ports) ? int.Parse(ports.Single(), CultureInfo.InvariantCulture) : null;
            bool isRefused = response.StatusCode == HttpStatusCode.TooManyRequests;
            bool isAnswered = response.IsSuccessStatusCode || isRefused;
            Sample sample = Record(path, due, port, isAnswered ? null : $"{path} at the port {port} has the status {(int)response.StatusCode}.");
            return !isAnswered ? null : new Answer(sample, port, isRefused)
            {
                Number = long.TryParse(await response.Content.ReadAsStringAsync(), CultureInfo.InvariantCulture, out long number) ? number : 0,
                Cookie = response.Headers.TryGetValues("Set-Cookie", out var cookies) ? cookies.First().Split(';')[0] : cookie,
            };
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            Record(path, due, port: null, $"{path}: {exception.Message}");
            return null;
        }
    }

    public void Dispose() => _http.Dispose();

    private Sample Record(string path, TimeSpan due, int? port, string? failure)
    {
        TimeSpan now = journal.Now;
        Sample sample = new(due, now, !journal.WasImpaired(port, due, now), failure) { Path = path };
        journal.Requests.Enqueue(sample);
        return sample;
    }
}

/// <summary>The answer to a request.</summary>
/// <param name="Sample">Its times.</param>
/// <param name="Port">The port of its instance.</param>
/// <param name="IsRefused">Whether the rate limit has refused it.</param>
internal sealed record Answer(Sample Sample, int? Port, bool IsRefused)
{
    public long Number { get; init; }

    public string? Cookie { get; init; }
}
