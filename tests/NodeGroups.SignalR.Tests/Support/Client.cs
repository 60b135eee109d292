using System.Threading.Channels;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.SignalR.Tests;

/// <summary>A real client that keeps the texts that it is sent with the method <c>Say</c>.</summary>
internal sealed class Client(HubConnection connection)
{
    public const string End = "end";

    private readonly Channel<string> _texts = Channel.CreateUnbounded<string>();

    public HubConnection Connection => connection;

    public string Id { get; private set; } = "";

    public async Task StartAsync()
    {
        connection.On<string>("Say", text => _texts.Writer.TryWrite(text));
        await connection.StartAsync();

        // The handshake ends before the server has registered the connection.
        Id = await connection.InvokeAsync<string>(nameof(ChatHub.GetId));
    }

    public ValueTask<string> ReadAsync() => _texts.Reader.ReadAsync();

    /// <summary>Returns the texts before the next <see cref="End"/>.</summary>
    public async Task<List<string>> ReadToEndAsync()
    {
        List<string> texts = [];
        while (await ReadAsync() is var text and not End)
        {
            texts.Add(text);
        }

        return texts;
    }
}
