using System.Text.Json;
using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Determines, for a tool, the effect of one write of a shared setting. It queries this node's application, or
/// another member that shares the section.</summary>
internal sealed class SettingPreview(NodeContext context, GroupValues all, ValueEdit edit)
{
    private readonly ISettingValidator? _own = all.Copy.Report.Settings;
    private Member? _other;
    private SettingEffect? _preview;

    /// <summary>Gets the timeout of each step (finding a member, previewing, and getting the outcome), because an
    /// application can hang. All three fit within a tool's default timeout of seven seconds.</summary>
    public static TimeSpan StepTimeout { get; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets the name of the member whose application answers; null if none was found.</summary>
    public string? Member => _other?.Name ?? (_own is null ? null : context.Name);

    /// <summary>Returns what the write would do; null if no application has answered.</summary>
    public async Task<SettingEffect?> PreviewAsync(CancellationToken cancellationToken)
    {
        _other = await new SettingSharers(context, all).FindOtherAsync(edit.Key).ConfigureAwait(false);
        if (Member is not null)
        {
            _preview = await TryAsync(QueryPreviewAsync, cancellationToken).ConfigureAwait(false);
        }

        return _preview;
    }

    /// <summary>Returns the actual effect of the write. Call it after <see cref="PreviewAsync"/> and the
    /// write.</summary>
    public async Task<SettingEffect> ConcludeAsync(CancellationToken cancellationToken)
    {
        if (Member is null)
        {
            return new SettingEffect(
                Problem: null, [], ["No member that shares this section responded, so the change was not validated."]);
        }

        SettingEffect outcome = await TryAsync(QueryOutcomeAsync, cancellationToken).ConfigureAwait(false)
            ?? new SettingEffect("The application has not applied the change yet. See its log.", [], [], 0, Member);

        // A change listener or another write may have invalidated the preview.
        return _preview is not null && _preview.Problem == outcome.Problem ? _preview
            : outcome.Problem is null ? outcome with { Warnings = ["The change applies, but its effect is not known."] }
            : outcome;
    }

    private async Task<SettingEffect> QueryPreviewAsync(CancellationToken cancellationToken) => _other is null
        ? await _own!.PreviewAsync(edit.Key, edit.Value, cancellationToken).ConfigureAwait(false)
        : await CallAsync(SettingMethods.Preview, edit, cancellationToken).ConfigureAwait(false);

    private async Task<SettingEffect> QueryOutcomeAsync(CancellationToken cancellationToken)
    {
        if (_other is null)
        {
            string? problem = await _own!.ExplainAsync(edit.Key, cancellationToken).ConfigureAwait(false);
            return new SettingEffect(problem, [], []);
        }

        // Send the write directly, because the query could overtake its gossip.
        if (all.Copy.Find(new EntryKey(edit.Map, edit.Key)) is { } entry)
        {
            await CallAsync(ValueMethods.Merge, new MergeRequest(edit.Group, [entry]), cancellationToken)
                .ConfigureAwait(false);
        }

        return await CallAsync(SettingMethods.Explain, edit.Key, cancellationToken).ConfigureAwait(false);
    }

    private async Task<TReply> CallAsync<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, TRequest request, CancellationToken cancellationToken) =>
        await context.Node.CallAsync(_other!, method, request, new() { Timeout = StepTimeout }, cancellationToken)
            .ConfigureAwait(false);

    /// <returns>The application's answer; null if there is none in time.</returns>
    private async Task<SettingEffect?> TryAsync(
        Func<CancellationToken, Task<SettingEffect>> query, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(StepTimeout, context.Options.TimeProvider);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return Fit(await query(either.Token).ConfigureAwait(false) with { Member = Member });
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // A faulty application must not block the write that may fix it.
            return null;
        }
    }

    /// <summary>Omits the paths if they would fill more than half a frame.</summary>
    private SettingEffect Fit(SettingEffect effect) =>
        JsonSerializer.SerializeToUtf8Bytes(effect, ValueToolJson.Default.SettingEffect).Length
            <= context.Runtime.PayloadLimit / 2
            ? effect
            : effect with { Paths = [], OmittedPaths = effect.OmittedPaths + effect.Paths.Length };
}
