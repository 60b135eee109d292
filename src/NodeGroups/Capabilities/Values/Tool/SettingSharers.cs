using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Finds the members that apply a shared setting, so that a tool can validate settings through any node, even
/// a node that applies none.</summary>
internal sealed class SettingSharers(NodeContext context, GroupValues all)
{
    /// <summary>The most members that are queried: in a large cluster, each may need a new connection.</summary>
    private const int MemberLimit = 32;

    private static readonly CallOptions s_options = new() { Timeout = SettingPreview.StepTimeout };

    private readonly SettingSummary? _own = all.Copy.Report.Settings?.Summarize();

    /// <summary>Returns another member that shares a key; null if this node does, or if none was found.</summary>
    public async Task<Member?> FindOtherAsync(string key)
    {
        if (_own?.Concerns(key) == true)
        {
            return null;
        }

        await foreach ((Member member, SettingSummary summary) in
            QueryAsync(wantsRefusals: false).ConfigureAwait(false))
        {
            if (summary.Concerns(key))
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>Returns the reason for each rejected write. It queries members until every key is covered by one
    /// application.</summary>
    public async Task<Dictionary<(string Key, DateTimeOffset Time), string>> FindRefusalsAsync()
    {
        Dictionary<(string, DateTimeOffset), string> refusals = [];
        List<ValueEntry> uncovered = [.. all.Copy.ReadMap(ISettingValidator.Map)];
        if (_own is not null)
        {
            Add(context.Name, _own);
        }

        if (uncovered.Count == 0)
        {
            return refusals;
        }

        await foreach ((Member member, SettingSummary summary) in QueryAsync(wantsRefusals: true).ConfigureAwait(false))
        {
            Add(member.Name, summary);
            if (uncovered.Count == 0)
            {
                break;
            }
        }

        return refusals;

        void Add(string member, SettingSummary summary)
        {
            uncovered.RemoveAll(entry => summary.Concerns(entry.Key.Key));
            foreach (RefusedSetting refused in summary.Refused.OfType<RefusedSetting>())
            {
                refusals.TryAdd((refused.Key, refused.Time), $"{member}: {refused.Reason}");
            }
        }
    }

    /// <summary>Yields the responses as they arrive, so that an unresponsive member delays only a search that finds
    /// nothing.</summary>
    private async IAsyncEnumerable<(Member, SettingSummary)> QueryAsync(bool wantsRefusals)
    {
        Member[] members =
            [.. context.Node.All.View.Members.Where(one => one.Id != context.Id && one.Status == MemberStatus.Alive)];
        context.Runtime.Random.Shuffle(members);
        await foreach (Task<(Member, SettingSummary?)> answer in
            Task.WhenEach(members.Take(MemberLimit).Select(QueryOneAsync)).ConfigureAwait(false))
        {
            if (await answer.ConfigureAwait(false) is (Member member, { } summary))
            {
                yield return (member, summary);
            }
        }

        async Task<(Member, SettingSummary?)> QueryOneAsync(Member member)
        {
            try
            {
                return (member, await context.Node.CallAsync(member, SettingMethods.Summarize, wantsRefusals, s_options)
                    .ConfigureAwait(false));
            }
            catch (Exception exception) when (exception is CallFailedException or ObjectDisposedException)
            {
                return (member, null);
            }
        }
    }
}
