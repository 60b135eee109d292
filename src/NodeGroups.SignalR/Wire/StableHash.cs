namespace NodeGroups.SignalR;

/// <summary>Computes a string hash that is the same in every process and version.</summary>
internal static class StableHash
{
    /// <summary>Returns FNV-1a over UTF-16.</summary>
    public static ulong Of(string text)
    {
        ulong hash = 0xCBF29CE484222325;
        foreach (char character in text)
        {
            hash = (hash ^ character) * 0x100000001B3;
        }

        return hash;
    }
}
