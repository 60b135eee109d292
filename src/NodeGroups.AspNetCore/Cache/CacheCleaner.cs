using System.Text;

namespace NodeGroups.Caching;

/// <inheritdoc cref="INodeGroupsCacheCleaner"/>
internal sealed class CacheCleaner(CacheStarter starter) : INodeGroupsCacheCleaner
{
    public Task<long> ClearAsync(string prefix, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(prefix.Length, CacheLimits.KeyLength, nameof(prefix));

        // The prefix is sent as UTF-8, which would change an unpaired surrogate.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(prefix)) == prefix
            ? RemoveAsync(prefix, cancellationToken)
            : throw new ArgumentException("The prefix contains an unpaired surrogate.", nameof(prefix));
    }

    public Task<long> ClearAllAsync(CancellationToken cancellationToken = default) => RemoveAsync(string.Empty, cancellationToken);

    private async Task<long> RemoveAsync(string prefix, CancellationToken cancellationToken)
    {
        CacheReplica replica = await starter.Replica.WaitAsync(cancellationToken).ConfigureAwait(false);
        CacheSurvey survey = await new CacheSurveyor(replica.Node, starter.Name).ClearAsync(prefix, cancellationToken).ConfigureAwait(false);
        string[] problems =
            [.. survey.Instances.Where(static one => one.Problem is not null).Select(static one => $"{one.Name} at {one.Address} {one.Problem}")];
        return problems.Length == 0
            ? survey.Removed
            : throw new InvalidOperationException(
                $"The distributed cache removed {survey.Removed} entries, but others may remain. "
                + $"{string.Join(' ', problems)}");
    }
}
