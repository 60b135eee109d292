using NodeGroups.Benchmarks.Carriers;
using NodeGroups.Benchmarks.Links;

namespace NodeGroups.Conventions.Tests;

/// <summary>The benchmark <c>links</c> measures the library, and not the compiler.</summary>
public sealed class LinkWarmUpTests
{
    private static readonly TimeSpan s_streamTime = TimeSpan.FromSeconds(10);

    [TestCase(15, 4, true)]
    [TestCase(2, 2, false)]
    public async Task Warm_up_should_end_when_little_is_compiled_or_at_its_limit(int limit, int streams, bool hasSettled)
    {
        LinkCase given = new(2, CarrierKind.Auto, Bytes: 1000, Upload: 100_000, TimeSpan.Zero, s_streamTime, limit);
        Party party = new([new NewProcess(), new NewProcess()], Assert.Fail);

        Assert.That(await given.WarmUpAsync(party), Is.EqualTo(new LinkWarmUp(ColdShare: 0.2, streams, hasSettled)));
    }

    /// <summary>Gets faster with each stream, and compiles next to nothing in the fourth.</summary>
    private sealed class NewProcess : IParticipant
    {
        private readonly int[] _compiled = [1400, 1600, 800, 60, 20];
        private int _streams;

        public Task OpenAsync(int participants, bool isSender) => Task.CompletedTask;

        public Task<Sent> SendAsync(Series series)
        {
            _streams++;
            return Task.FromResult(new Sent(200 * _streams, TimeSpan.Zero, LongestWait: TimeSpan.Zero));
        }

        public Task<Received> ReceiveAsync(long total)
        {
            _streams++;
            return Task.FromResult(new Received(s_streamTime, 0));
        }

        public Task<Usage> GetUsageAsync() =>
            Task.FromResult(new Usage(TimeSpan.Zero, 0, 0, 5000 + _compiled.Take(_streams).Sum()));
    }
}
