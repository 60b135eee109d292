using System.Diagnostics;

namespace NodeGroups.Trials;

/// <summary>Processes of a web application in one cluster with a key. Disposing kills them.</summary>
internal sealed class CatalogFarm(CancellationToken end) : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-services-");
    private readonly string _key = ClusterSecurity.CreateKey();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<RecipeInstance> _instances = [];

    /// <summary>Starts an instance, and waits until it is ready.</summary>
    public async Task<RecipeInstance> AddAsync(string program, string name, params IEnumerable<string> arguments)
    {
        string seeds = _folder.CreateSubdirectory("seeds").FullName;
        ProcessStartInfo start = new(
            "dotnet",
            [program, "--urls=http://127.0.0.1:0", $"--NodeGroups:Name={name}", $"--NodeGroups:SeedsFolder={seeds}", .. arguments, .. RecipeInstance.LogArguments]);
        start.WorkingDirectory = _folder.CreateSubdirectory("app").FullName;
        start.Environment["NODEGROUPS_KEY"] = _key;
        RecipeInstance instance = new(_instances.Count + 1, name, start);
        _instances.Add(instance);
        await instance.WaitUntilStartedAsync(end);
        return instance;
    }

    public Task<string> GetAsync(Uri instance, string path) => _http.GetStringAsync(new Uri(instance, path), end);

    /// <summary>Returns whether the rate limit admits a request.</summary>
    public async Task<bool> IsAdmittedAsync(Uri instance, string key)
    {
        using HttpResponseMessage answer = await _http.GetAsync(new Uri(instance, $"limited?key={key}"), end);
        return answer.IsSuccessStatusCode;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_instances.Select(static one => one.DisposeAsync().AsTask()));
        _http.Dispose();
        _folder.Delete(recursive: true);
    }
}
