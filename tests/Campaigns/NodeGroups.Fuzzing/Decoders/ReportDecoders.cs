using NodeGroups.Caching;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups.Fuzzing;

/// <summary>Reports of the cluster, and test messages.</summary>
internal static class ReportDecoders
{
    private static readonly NodeId s_id = new(3, 4);
    private static readonly NodeAddress s_address = NodeAddress.Loopback(7400);
    private static readonly TimeSpan s_time = TimeSpan.FromSeconds(5);

    public static IReadOnlyList<Decoder> All { get; } =
    [
        PayloadDecoders.Of("cluster-status", ClusterMethods.Report.ReplyFormat, [CreateStatus()]),
        PayloadDecoders.Of(
            "test-result",
            ClusterMethods.Test.ReplyFormat,
            [new TestMessageResult(s_id, 3, false, [new(s_id, "n1", 2, s_time)], [new(s_id, "n2")])]),
        PayloadDecoders.Of("test-message", ClusterMethods.Arrived.RequestFormat, [new TestMessage(7, 0.5)]),
        PayloadDecoders.Of("test-receipt", ClusterMethods.Acknowledged.RequestFormat, [new TestAck(7, 2)]),
        PayloadDecoders.Of(
            "forwarded-call",
            ForwardMethods.Call.RequestFormat,
            [new ForwardedCall(s_id, "orders", "orders.count", [1, 2], s_time)]),
        PayloadDecoders.Of(
            "forwarded-reply",
            ForwardMethods.Call.ReplyFormat,
            [new ForwardedReply(CallResult.HandlerFailed, "no stock", [], s_time)]),
        PayloadDecoders.Of(
            "forwarded-message", ForwardMethods.Send.RequestFormat, [new ForwardedMessage("orders", "news", [1, 2])]),
        PayloadDecoders.Of("rumor-id", ForwardMethods.Send.ReplyFormat, [new RumorId("orders", s_id, 7)]),
        PayloadDecoders.Of("cache-query", CacheToolMethods.Survey.RequestFormat, [new CacheQuery("default")]),
        PayloadDecoders.Of("cache-clearing", CacheToolMethods.Clear.RequestFormat, [new CacheClearing("default", "pages:")]),
        PayloadDecoders.Of(
            "cache-survey",
            CacheToolMethods.Survey.ReplyFormat,
            [new CacheSurvey([new CacheInstance("n1", "10.0.0.1:7400", new CacheSize(1, 2, 3, 4), Problem: null)], Removed: 1)]),
        PayloadDecoders.Of("value-query", ValueToolMethods.Read.RequestFormat, [new ValueQuery("all", "limits", "eu")]),
        PayloadDecoders.Of(
            "value-page",
            ValueToolMethods.Read.ReplyFormat,
            [new ValuePage("n1", true, [new("limits", 1, 3)], [new("eu", [49], default, s_id, "n1")], "eu")]),
        PayloadDecoders.Of(
            "value-edit", ValueToolMethods.Write.RequestFormat, [new ValueEdit("all", "limits", "eu", [49])]),
        PayloadDecoders.Of(
            "value-edited",
            ValueToolMethods.Write.ReplyFormat,
            [new ValueEditReply("n1", true, false, true, false, true, false)]),
        PayloadDecoders.Of(
            "setting-summary",
            SettingMethods.Summarize.ReplyFormat,
            [new SettingSummary(["Limits"], [new("Limits:Max", default, "Too low.")])]),
        PayloadDecoders.Of(
            "setting-effect",
            SettingMethods.Preview.ReplyFormat,
            [new SettingEffect(null, [new("Limits:Wait", null, "30", true, "30 days")], ["Unread."], 1, "n1")]),
    ];

    private static ClusterStatus CreateStatus() => new()
    {
        ClusterId = "default",
        Reporter = s_id,
        ReporterName = "n1",
        ReporterAddress = s_address,
        PresentCount = 2,
        FailedCount = 1,
        Members =
        [
            new MemberSummary
            {
                Id = s_id,
                Name = "n1",
                Address = s_address,
                Status = MemberStatus.Alive,
                Groups = ["orders"],
                RoundTrip = s_time,
                CallsPerSecond = 2.5,
            },
        ],
        Changes = [new MemberChange(1, MemberChangeKind.Failed, s_id, "n1", s_address, s_time, "it does not answer")],
        Groups = [new GroupSummary("orders", 3, 1, "auto")],
        Traffic = [new TrafficSample(s_time, 1, 2, 3, 0)],
    };
}
