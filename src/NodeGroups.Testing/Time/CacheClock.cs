using Microsoft.Extensions.Internal;

namespace NodeGroups.Testing;

/// <summary>
/// Adapts a test host's clock for Microsoft's memory caches, which do not accept a <see cref="TimeProvider"/>.
/// </summary>
internal sealed class CacheClock(TimeProvider clock) : ISystemClock
{
    public DateTimeOffset UtcNow => clock.GetUtcNow();
}
