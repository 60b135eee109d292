namespace NodeGroups.Protocol.Membership;

/// <summary>Computes an upper bound for the encoded size of member records, so that frames stay within their size
/// limit.</summary>
internal static class RecordSize
{
    /// <summary>The total size of records at which a message is full. Even with the largest record added, a frame stays
    /// below 256 KiB.</summary>
    public const int BytesPerMessage = 96 * 1024;

    private const int FixedBytes = 48;
    private const int LengthBytes = 4;

    /// <summary>Estimates the size of one record.</summary>
    public static int Of(Member member)
    {
        int size = FixedBytes + member.Name.Length + member.Address.Host.Length;
        for (int i = 0; i < member.GroupsAndFlags.Count; i++)
        {
            size += LengthBytes + member.GroupsAndFlags[i].Value.Length;
        }

        return size;
    }
}
