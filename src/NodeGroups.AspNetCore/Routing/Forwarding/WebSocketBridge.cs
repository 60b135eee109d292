using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.Routing;

/// <summary>Copies the messages of a WebSocket to and from its holder, on a server that cannot upgrade a connection,
/// such as <c>TestServer</c>.</summary>
internal static class WebSocketBridge
{
    private const int BufferBytes = 4096;

    public static async Task RunAsync(HttpContext http, HopStream hop)
    {
        string? subProtocol = http.Response.Headers.SecWebSocketProtocol;
        WebSocket client = await http.WebSockets.AcceptWebSocketAsync(subProtocol).ConfigureAwait(false);
        using WebSocket holder = WebSocket.CreateFromStream(new HopDataStream(hop), new WebSocketCreationOptions());
        _ = CopyToHolderAsync(client, holder, hop);
        try
        {
            await CopyAsync(holder, client).ConfigureAwait(false);
        }
        catch (WebSocketException)
        {
            client.Abort();
            throw;
        }
    }

    private static async Task CopyToHolderAsync(WebSocket client, WebSocket holder, HopStream hop)
    {
        Task copying = CopyAsync(client, holder);
        await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!copying.IsCompletedSuccessfully)
        {
            hop.Abort();
        }
    }

    private static async Task CopyAsync(WebSocket from, WebSocket to)
    {
        Memory<byte> buffer = new byte[BufferBytes];
        while (await from.ReceiveAsync(buffer, default).ConfigureAwait(false)
            is { MessageType: not WebSocketMessageType.Close } part)
        {
            await to.SendAsync(buffer[..part.Count], part.MessageType, part.EndOfMessage, default).ConfigureAwait(false);
        }

        await to.CloseOutputAsync(from.CloseStatus ?? WebSocketCloseStatus.Empty, from.CloseStatusDescription, default)
            .ConfigureAwait(false);
    }
}
