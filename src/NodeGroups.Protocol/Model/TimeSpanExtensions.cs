namespace NodeGroups.Protocol;

/// <summary>Adds <c>Min</c> and <c>Max</c> to <see cref="TimeSpan"/>.</summary>
internal static class TimeSpanExtensions
{
    extension(TimeSpan)
    {
        public static TimeSpan Min(TimeSpan left, TimeSpan right) => left <= right ? left : right;

        public static TimeSpan Max(TimeSpan left, TimeSpan right) => left >= right ? left : right;
    }
}
