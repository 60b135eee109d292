namespace NodeGroups.Caching;

/// <summary>Finds the two losses that only a joining member reveals, and that gossip does not report.</summary>
/// <remarks>
/// <para>Clusters that have never met can merge, as when an instance has started during a cut. To gossip that is a
/// join. So a cache that has seen notices greets each new member, and a greeted cache clears itself, unless it has
/// known the greeter from its own start. A normal join thus clears nothing.</para>
/// <para>A member that was cut off may have published after it was declared dead, and may then be replaced instead of
/// returning. So the join that follows a failure clears the cache once more.</para>
/// </remarks>
internal sealed class MemberWatch(INode node, NoticeSender sender, NoticeInbox inbox)
{
    private readonly GroupView _first = node.All.View;
    private volatile bool _hasSeenNotices;

    public void OnNotice() => _hasSeenNotices = true;

    /// <returns>False if the greeting is damaged.</returns>
    public bool OnGreeting(NodeId origin, ReadOnlySpan<byte> ids)
    {
        for (; ids.Length >= NodeId.SizeInBytes; ids = ids[NodeId.SizeInBytes..])
        {
            if (NodeId.Read(ids) == node.Id)
            {
                // The greeter may have ended when this cache meets the next cluster.
                OnNotice();
                if (!_first.Contains(origin))
                {
                    inbox.Clear(ClearReasons.Merge);
                }
            }
        }

        return ids.IsEmpty;
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        GroupView previous = _first;
        int missing = 0;
        await foreach (GroupViewChange change in node.All.WatchAsync(stopping).ConfigureAwait(false))
        {
            Member[] joined = [.. change.Joined.Where(member => !previous.Contains(member.Id))];
            previous = change.Current;
            if (joined.Length > 0 && _hasSeenNotices)
            {
                Greet(joined);
            }

            if (joined.Length > 0 && missing > 0)
            {
                inbox.Clear(ClearReasons.Loss);
            }

            missing = Math.Max(0, missing + change.Failed.Count - joined.Length);
        }
    }

    private void Greet(Member[] members)
    {
        byte[] ids = new byte[members.Length * NodeId.SizeInBytes];
        for (int i = 0; i < members.Length; i++)
        {
            members[i].Id.Write(ids.AsSpan(i * NodeId.SizeInBytes));
        }

        sender.Send(new Notice(NoticeKind.Greeting, ids));
    }
}
