using NodeGroups.Caching;
using NodeGroups.Protocol;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The one pull that an instance has open at another.</summary>
internal sealed class ModelLink(ModelInstance asker, ModelInstance answerer)
{
    public ModelInstance Asker => asker;

    public ModelInstance Answerer => answerer;

    /// <summary>Gets or sets the answerer as the asker's machine knows it; null if it does not.</summary>
    public CachePeer? Followed { get; set; }

    public OpenPull? Pull { get; set; }

    /// <summary>Gets or sets the asker as the answerer's machine knows it, while that holds the pull.</summary>
    public CachePeer? Held { get; set; }

    /// <summary>Gets or sets what is under way to the asker.</summary>
    public PullOutcome? Outcome { get; set; }

    public bool CanReceivePull => Pull is not null && Held is null && Outcome is null && answerer.IsReceiving;

    public bool CanReceiveAnswer => Pull is not null && (Outcome ?? answerer.Ending) is not null && asker.IsReceiving;

    public void ReceivePull()
    {
        Page? page = answerer.Machine.OnPull(asker.Self, Pull!.Request, answerer.Now, out CachePeer peer);
        Held = peer;
        Send(page);
        answerer.Continue();
    }

    public void ReceiveAnswer() => End((Outcome ?? answerer.Ending)!.Value);

    public void Fail(CallResult result) => End(new PullOutcome(Page: null, result));

    /// <summary>Lets the answerer look at the pull again, if it holds it.</summary>
    public void RetryAnswer() => Send(Held is null ? null : answerer.Machine.TryAnswer(Held, Pull!.Request, answerer.Now));

    public void RetryPull() => Pull ??= Followed is null ? null : asker.Machine.TryStartPull(Followed, asker.Now);

    private void Send(Page? page)
    {
        if (page is not null)
        {
            (Held, Outcome) = (null, new PullOutcome(page, CallResult.Replied));
        }
    }

    private void End(PullOutcome outcome)
    {
        OpenPull pull = Pull!;
        (Pull, Held, Outcome) = (null, null, null);
        asker.Machine.OnPullEnded(pull, outcome, asker.Now);
        asker.Continue();
    }
}
