namespace NodeGroups.Routing;

/// <summary>The exchange of reports, by which the instances agree after each change.</summary>
internal sealed partial class HolderProtocol
{
    /// <summary>A page of this many keys fits into one batch of the channel.</summary>
    private const int KeysPerPage = 2048;

    private const int RememberedLeft = 64;

    /// <summary>The epoch of each member for which this instance has reported during its own current epoch.</summary>
    private readonly Dictionary<NodeId, long> _reportedEpochs = [];

    /// <summary>A slow member still counts these instances, but they will send no report.</summary>
    private NodeId[] _recentlyLeft = [];

    /// <summary>Returns whether the view has all instances that were there first; null once this instance is
    /// established.</summary>
    private Func<HolderView, bool>? _isViewComplete;

    private ProxySender Proxies => field ??= new ProxySender(self, _directory, _reportedEpochs, send);

    private void StartEpoch(HolderView view, bool trustsPast)
    {
        _view = view;
        _directory.StartEpoch(view, trustsPast, _now);
        _reportedEpochs.Clear();
        Searches.OnView(view);
        WithdrawQueries(owner: null);
        foreach (HeldKey key in _held.Values)
        {
            key.Owner = view.FindOwner(key.Hash);
        }

        RequestReports(isRepeated: false);
    }

    private void RequestReports(bool isRepeated)
    {
        foreach (Member member in _view!.Members.Where(member => !_directory.HasReported(member.Id)))
        {
            Send(member, CreateReportRequest(showsView: isRepeated));
        }
    }

    private HolderMessage CreateReportRequest(bool showsView) => new(HolderMessageKind.ReportRequest, _view!.Hash)
    {
        Number = _directory.Epoch,
        Members = showsView && _view.Sponsor.IsNone ? _view.Ids : [],
    };

    /// <summary>Instances can disagree for long on whether a starved member is dead, and then exchange no reports. If
    /// keys have moved meanwhile, an instance keeps that member in its view for as long as another one does.</summary>
    private void AlignView(Member sender, HolderMessage request)
    {
        if (sender.Id == _view!.Sponsor && request.View != _view.Hash)
        {
            StartEpoch(new HolderView(_view.Members), trustsPast: true);
        }

        if (_view.Sponsor.IsNone && !_directory.HasLastAgreedIn(request.View)
            && _view.TryExtend(sender.Id, request.Members) is { } extended
            && !_recentlyLeft.Contains(extended.Ids[^1]))
        {
            StartEpoch(extended, trustsPast: true);
        }
        else if (request.Members.Count > 0 && request.Members.Count < _view.Members.Count)
        {
            Send(sender, CreateReportRequest(showsView: true));
        }
    }

    /// <remarks>A report replaces all that its receiver knows of this instance, so it also cancels the grants that are
    /// on their way.</remarks>
    private void ReportOnce(Member owner, long epoch)
    {
        if (_reportedEpochs.GetValueOrDefault(owner.Id) == epoch)
        {
            return;
        }

        _reportedEpochs[owner.Id] = epoch;
        WithdrawQueries(owner.Id);
        ReportedKey[][] pages =
        [
            .. _held.Values.Where(key => key.Owner == owner.Id)
                .Select(key => new ReportedKey(key.Hash, _now - key.Since)).Chunk(KeysPerPage).DefaultIfEmpty([]),
        ];
        for (int page = 0; page < pages.Length; page++)
        {
            Send(owner, new HolderMessage(HolderMessageKind.Report, _view!.Hash)
            {
                Traits = ReporterTraits.AnswersSearches
                    | (_isViewComplete is null ? ReporterTraits.IsEstablished : ReporterTraits.None),
                Number = _directory.Epoch,
                RequestedEpoch = epoch,
                Page = page,
                IsLastPage = page == pages.Length - 1,
                Keys = pages[page],
            });
        }
    }

    private void OnReport(Member sender, HolderMessage page)
    {
        ReportOnce(sender, page.Number);
        if (page.RequestedEpoch != _directory.Epoch)
        {
            return;
        }

        // All that start together need this sender's report, so they cannot agree without each other.
        if (page.Traits.HasFlag(ReporterTraits.IsEstablished))
        {
            _isViewComplete = null;
        }

        foreach ((KeyHash key, NodeId loser) in _directory.AddPage(sender.Id, page, _now))
        {
            Send(loser, new HolderMessage(HolderMessageKind.Lose, _view!.Hash) { Key = key });
        }

        CheckAgreement();
    }

    private void OnProxyReport(Member sender, ProxyReport report, bool isCurrent)
    {
        _directory.Logs.Add(report, isCurrent ? sender.Id : NodeId.None);
        if (isCurrent)
        {
            Proxies.Answer(sender, report.Subject);
        }
        else
        {
            Proxies.Send(isLast: false);
        }
    }

    private void CheckAgreement()
    {
        if (!IsAgreed && _view!.Ids.All(_directory.HasReported) && _isViewComplete?.Invoke(_view) != false)
        {
            (_isViewComplete, _isInDoubt) = (null, false);
            _directory.OnAgreed();
        }
    }
}
