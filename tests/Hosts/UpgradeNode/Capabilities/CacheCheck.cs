namespace NodeGroups.UpgradeHost;

/// <summary>Fills three entries for each peer, which that peer invalidates: by a removal, by a new value, and by a
/// tag.</summary>
internal abstract class CacheCheck(string self) : CapabilityCheck
{
    /// <summary>Longer than any run, so that no expiry can pass for an invalidation.</summary>
    protected static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    private enum Invalidation
    {
        Remove,
        Set,
        Tag,
    }

    protected abstract Task FillAsync(string key, string tag);

    protected abstract Task<bool> ContainsAsync(string key);

    protected abstract ValueTask RemoveAsync(string key);

    protected abstract ValueTask SetAsync(string key);

    protected abstract ValueTask RemoveByTagAsync(string tag);

    protected override async Task PrepareAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string key in request.Peers.SelectMany(peer => KeysFor(request, peer)).Prepend(ControlKey(request)))
        {
            await FillAsync(key, TagOf(key));
        }
    }

    protected override async Task ActAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string peer in request.Peers)
        {
            await RemoveAsync(KeyOf(request, peer, self, Invalidation.Remove));
            await SetAsync(KeyOf(request, peer, self, Invalidation.Set));
            await RemoveByTagAsync(TagOf(KeyOf(request, peer, self, Invalidation.Tag)));
        }
    }

    protected override async Task VerifyAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string peer in request.Peers)
        {
            foreach (string key in KeysFor(request, peer))
            {
                await WaitForAsync($"the invalidation of '{key}'", async () => !await ContainsAsync(key), limit);

                // A cache clears itself if it may have missed an invalidation. That is no error, but proves nothing.
                if (await ContainsAsync(ControlKey(request)))
                {
                    Findings.RecordReceived(peer);
                }
            }
        }
    }

    private static string KeyOf(CheckRequest request, string holder, string invalidator, Invalidation kind) =>
        $"{request.Step}/{holder}/{invalidator}/{kind}";

    private static string TagOf(string key) => $"tag/{key}";

    private IEnumerable<string> KeysFor(CheckRequest request, string peer) =>
        Enum.GetValues<Invalidation>().Select(kind => KeyOf(request, self, peer, kind));

    /// <summary>Returns the key of an entry that no node invalidates.</summary>
    private string ControlKey(CheckRequest request) => $"{request.Step}/{self}/control";
}
