using Microsoft.Extensions.Internal;

namespace NodeGroups.Testing;

/// <summary>A host's clock for Microsoft's memory caches, which take no <see cref="TimeProvider"/>.</summary>
internal sealed class CacheClock(TimeProvider clock) : ISystemClock
{
    public DateTimeOffset UtcNow => clock.GetUtcNow();
}
