namespace NodeGroups.Benchmarks.Sessions;

/// <summary>Users who change their sessions, so that concurrent requests write different entries.</summary>
internal sealed class SessionWriters(IReadOnlyList<string> urls, CancellationToken token) : IDisposable
{
    /// <summary>Four times the concurrent requests, and too few to matter for the figures of memory.</summary>
    private const int Users = 256;

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseCookies = false });
    private readonly List<string> _cookies = [];

    /// <summary>Creates a session for each user.</summary>
    public async Task StartAsync()
    {
        for (int user = 0; user < Users; user++)
        {
            using HttpResponseMessage response = await _client.GetAsync(new Uri($"{urls[0]}/begin"), token);
            response.EnsureSuccessStatusCode();
            _cookies.Add(response.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
        }
    }

    /// <summary>Sends a request that reads and writes a session. Its number selects the user and the server.</summary>
    public async Task ChangeAsync(long number)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, $"{urls[(int)(number % urls.Count)]}/change");
        request.Headers.Add("Cookie", _cookies[(int)(number % Users)]);
        using HttpResponseMessage response = await _client.SendAsync(request, token);
        response.EnsureSuccessStatusCode();
    }

    public void Dispose() => _client.Dispose();
}
