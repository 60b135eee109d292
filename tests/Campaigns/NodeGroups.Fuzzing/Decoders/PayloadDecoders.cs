using System.Text.Json;
using NodeGroups.Processes;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Fuzzing;

/// <summary>The arguments and results of the library's own methods, most of them JSON.</summary>
internal static class PayloadDecoders
{
    private static readonly NodeId s_id = new(3, 4);
    private static readonly NodeAddress s_address = NodeAddress.Loopback(7400);
    private static readonly NodeOptions s_options = new();
    private static readonly JsonElement s_json = JsonDocument.Parse("""{"a":[1,2.5,"b"],"c":{"d":null}}""").RootElement;

    private static readonly LedgerEntry[] s_entries =
    [
        new()
        {
            Key = LedgerEntry.KeyOf("prices"),
            Version = 3,
            Writer = s_id,
            Service = new ServiceData("prices", s_json),
        },
        new()
        {
            Key = LedgerEntry.KeyOf(new ScheduleId(s_id, 7)),
            Version = 4,
            Writer = s_id,
            Schedule = new ScheduleData(
                new ScheduleId(s_id, 7), ScheduleKind.Gossip, "tick", TimeSpan.FromSeconds(5), TimeSpan.Zero,
                TimeSpan.FromMinutes(1), s_json),
        },
        new() { Key = LedgerEntry.KeyOf("old"), Version = 5, Writer = s_id, Age = TimeSpan.FromSeconds(9) },
    ];

    private static readonly GroupOptionsData s_group = GroupOptionsData.From(new GroupOptions())!;

    /// <summary>Gets the bound of JSON: the serializer's exceptions quote the text, and a text of one character, which
    /// takes 4 bytes with its quotes and a comma, becomes an object of 24.</summary>
    public static Func<byte[], int> JsonFactor { get; } = static _ => 32;

    public static IReadOnlyList<Decoder> All { get; } =
    [
        Of("nothing", BuiltInMethods.Status.RequestFormat, [default]),
        Of("text", BuiltInMethods.Ping.RequestFormat, ["ping"]),
        Of("flag", LedgerMethods.IsSame.ReplyFormat, [true]),
        Of("boolean", BuiltInMethods.DeleteGroup.ReplyFormat, [true]),
        Of("status", BuiltInMethods.Status.ReplyFormat, [CreateStatus()]),
        Of(
            "group-request",
            BuiltInMethods.PutGroup.RequestFormat,
            [new GroupRequest("orders", [s_address, new NodeAddress("::1", 5)], s_group), new GroupRequest("g", [])],
            static request => request.Options?.ToOptions(s_options)),
        Of(
            "group-view",
            BuiltInMethods.PutGroup.ReplyFormat,
            [new GroupViewData("orders", 5, [new Member(s_id, "a", s_address, MemberStatus.Alive, 3, ["orders"])])],
            static view => view.ToView()),
        Of("spawn-request", RemoteControl.Spawn.RequestFormat, [new SpawnRequest("worker", "w1", "x")]),
        Of("spawned-node", RemoteControl.Spawn.ReplyFormat, [new RemoteNode(s_id, "w1", s_address, 4711)]),
        Of("view-request", ProcessMethods.AwaitView.RequestFormat, [new ViewRequest("orders", [s_id, new(5, 6)])]),
        Of(
            "ledger-change",
            LedgerMethods.Change.RequestFormat,
            [new LedgerChange("orders", s_entries) { Waiting = ["prices"] }],
            static change => change.Entries?.All(LedgerRules.IsValid)),
        Of("ledger-answer", LedgerMethods.Change.ReplyFormat, [new LedgerReply(false, true, 7)]),
        Of(
            "ledger-question",
            LedgerMethods.Compare.RequestFormat,
            [new LedgerRequest("orders", [.. s_entries.Select(one => new LedgerVersion(one.Key, one.Version, s_id))])]),
        Of(
            "ledger-difference",
            LedgerMethods.Compare.ReplyFormat,
            [new LedgerDifference(s_entries, true, ["service:a", "service:b"], s_group) { IsCatchingUp = true }],
            static difference => difference.Entries?.All(LedgerRules.IsValid)),
        Of("ledger-summary", LedgerMethods.IsSame.RequestFormat, [new LedgerSummary("orders", 3, ulong.MaxValue)]),
        new(
            "callback",
            [CallbackPayload.Write(new string('a', 32), s_json, AnyJson.Default.JsonElement)],
            ReadCallback),
    ];

    /// <summary>Creates the decoder of an argument or a result.</summary>
    public static Decoder Of<T>(string name, ValueFormat<T> format, T[] samples, Func<T, object?>? use = null) =>
        new(name, [.. samples.Select(format.Write)], bytes => Read(bytes, format, use))
        {
            Value = typeof(T),
            Handled = [typeof(CallRefusedException)],
            Factor = format is JsonFormat<T> ? JsonFactor : static _ => 4,
        };

    /// <summary>Reads a value, and does what the library does with it first.</summary>
    private static bool Read<T>(byte[] bytes, ValueFormat<T> format, Func<T, object?>? use)
    {
        if (!format.TryRead(bytes, out T? value))
        {
            return false;
        }

        if (value is not null)
        {
            use?.Invoke(value);
        }

        return value is not null;
    }

    private static bool ReadCallback(byte[] bytes) =>
        CallbackPayload.TryReadSecret(bytes, out _) && CallbackPayload.TryFindValue(bytes, out _);

    private static NodeStatus CreateStatus() => new()
    {
        Id = s_id,
        Name = "n1",
        Address = s_address,
        Uptime = TimeSpan.FromHours(3),
        ProcessId = 4711,
        RuntimeVersion = ".NET 10.0.1",
        HeapUsedBytes = 1 << 20,
        HeapTotalBytes = 1 << 22,
        Groups = ["all", "orders"],
        Methods = ["nodegroups.ping", "orders.get"],
        HeldGroups = [new HeldGroup("orders", GroupKind.Live, 3, "auto", "log")],
        OfferedServices = ["prices"],
        Services = [new ServiceStatus("orders", "prices", true, null)],
        Children = [new ChildStatus(s_id, "w1", s_address, 4712)],
        MemberKeys = new Dictionary<string, int> { ["plain"] = 2 },
        Totals = new NodeTotals { CallsServed = 3 },
    };
}
