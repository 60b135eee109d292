namespace NodeGroups.SessionApp;

/// <summary>Makes many calls with large arguments or replies at once, as a page does that loads its pictures.</summary>
internal static class Pictures
{
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_load =
        RpcMethod.CreateBytes("load");

    public static void Map(WebApplication app)
    {
        app.MapGet("/pictures/serve", async (int members) =>
        {
            INode node = app.Services.GetRequiredService<INode>();
            node.Handle(s_load, static (request, _, _) =>
                ValueTask.FromResult<ReadOnlyMemory<byte>>(new byte[BitConverter.ToInt32(request.Span)]));
            await node.All.WaitForMembersAsync(members);
        });
        app.MapGet("/pictures/load", (string from, int count, int requestBytes, int replyBytes) =>
            LoadAsync(
                app.Services.GetRequiredService<INode>(), NodeAddress.Parse(from), count, requestBytes, replyBytes));
    }

    /// <returns>The number of calls that have succeeded.</returns>
    private static async Task<int> LoadAsync(INode node, NodeAddress from, int count, int requestBytes, int replyBytes)
    {
        byte[] request = new byte[requestBytes];
        BitConverter.TryWriteBytes(request, replyBytes);
        return (await Task.WhenAll(Enumerable.Range(0, count).Select(_ => TryCallAsync())))
            .Count(static isDone => isDone);

        async Task<bool> TryCallAsync()
        {
            try
            {
                return (await node.CallAsync(from, s_load, request)).Length == replyBytes;
            }
            catch (CallFailedException)
            {
                return false;
            }
        }
    }
}
