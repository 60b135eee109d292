namespace NodeGroups.Routing;

/// <summary>What an instance knows about the keys of a member that has not reported. The proxy reports of all other
/// members stand in for that member's own report.</summary>
/// <param name="Subject">The member that has not reported.</param>
/// <param name="AgreedView">The hash of the view of the agreement at which this knowledge starts; 0 for
/// none.</param>
/// <param name="Views">The hash and the members of that view, and of each later one.</param>
/// <param name="Keys">The <see cref="KeyHash.Prefix"/> of each key that the subject may hold.</param>
/// <param name="Departed">The instances that have added their knowledge at their shutdown.</param>
internal sealed record ProxyReport(
    NodeId Subject, ulong AgreedView, KeyValuePair<ulong, NodeId[]>[] Views, int[] Keys, NodeId[] Departed)
{
    public static ProxyReport Read(BinaryReader reader)
    {
        return new ProxyReport(
            reader.ReadNodeId(),
            reader.ReadUInt64(),
            ReadList(() => KeyValuePair.Create(reader.ReadUInt64(), ReadList(reader.ReadNodeId))),
            ReadList(reader.ReadInt32),
            ReadList(reader.ReadNodeId));

        T[] ReadList<T>(Func<T> read) => [.. Enumerable.Range(0, reader.Read7BitEncodedInt()).Select(_ => read())];
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(Subject);
        writer.Write(AgreedView);
        WriteList(Views, view =>
        {
            writer.Write(view.Key);
            WriteList(view.Value, member => writer.Write(member));
        });
        WriteList(Keys, writer.Write);
        WriteList(Departed, member => writer.Write(member));

        void WriteList<T>(T[] items, Action<T> write)
        {
            writer.Write7BitEncodedInt(items.Length);
            Array.ForEach(items, write);
        }
    }
}
