using System.Collections.Concurrent;
using System.Net.WebSockets;

namespace NodeGroups.Trials;

/// <summary>Routes requests and hub connections to the instances. It repeats no request.</summary>
internal sealed class LoadBalancer : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ConcurrentDictionary<int, RecipeInstance> _slots = [];
    private volatile RecipeInstance[] _serving = [];

    /// <summary>Gets the latest instance of each slot, which may be stopping.</summary>
    public IEnumerable<RecipeInstance> Latest => _slots.Values;

    /// <summary>Gets the instances that get requests.</summary>
    public IReadOnlyList<RecipeInstance> Serving => _serving;

    public void Add(RecipeInstance instance)
    {
        _slots[instance.Number] = instance;
        _serving = [.. _serving, instance];
    }

    public void Remove(RecipeInstance instance) => _serving = [.. _serving.Except([instance])];

    public Task<string> GetFromAnyAsync(string path, CancellationToken end) => GetAsync(_serving.Shuffle().First(), path, end);

    public async Task<string> GetAsync(RecipeInstance instance, string path, CancellationToken end)
    {
        try
        {
            return await _http.GetStringAsync(new Uri(instance.Url, path), end);
        }
        catch (Exception exception) when (exception is HttpRequestException or { InnerException: TimeoutException })
        {
            throw new RecipeFailedException($"The request {path} to {instance.Name} has failed: {exception.Message}");
        }
    }

    /// <summary>Connects like a sticky proxy with a static list: to the client's own slot for as long as its port is open.</summary>
    public async ValueTask<WebSocket> ConnectAsync(int slot, string path, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < _slots.Count; attempt++)
        {
            RecipeInstance instance = _slots[(slot + attempt) % _slots.Count];
            if (!instance.IsRunning)
            {
                continue;
            }

            ClientWebSocket socket = new();
            try
            {
                await socket.ConnectAsync(new UriBuilder(instance.Url) { Scheme = "ws", Path = path }.Uri, _http, cancellationToken);
                return socket;
            }
            catch (WebSocketException)
            {
                socket.Dispose();
            }
        }

        throw new RecipeFailedException("No instance accepts a client of the hub.");
    }

    public void Dispose() => _http.Dispose();
}
