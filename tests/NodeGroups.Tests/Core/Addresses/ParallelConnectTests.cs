using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Connects to one of several addresses, by a clock that only the test moves.</summary>
internal sealed class ParallelConnectTests
{
    private static readonly IPAddress[] s_addresses =
        [IPAddress.Parse("192.0.2.1"), IPAddress.Parse("192.0.2.2"), IPAddress.Parse("192.0.2.3")];

    [Test]
    public async Task Next_address_should_be_tried_when_the_first_does_not_answer()
    {
        using Race race = new();
        Dial first = await race.NextAsync(s_addresses[0]);
        race.Time.Advance(ParallelConnect.HeadStart);
        Dial second = await race.NextAsync(s_addresses[1]);
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        second.Result.SetResult(socket);
        Assert.That(await race.Winner, Is.SameAs(socket));
        Assert.That(first.Cancelled.IsCancellationRequested, Is.True);
        Assert.That(race.HasNext, Is.False);
    }

    [Test]
    public async Task Next_address_should_be_tried_at_once_when_one_is_refused()
    {
        using Race race = new();
        (await race.NextAsync(s_addresses[0])).Fail(SocketError.ConnectionRefused);
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        (await race.NextAsync(s_addresses[1])).Result.SetResult(socket);
        Assert.That(await race.Winner, Is.SameAs(socket), "no time has passed");
    }

    [Test]
    public async Task Connection_that_comes_too_late_should_be_closed()
    {
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using Socket late = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await late.ConnectAsync(IPAddress.Loopback, address.Port);
        using Socket other = await listener.AcceptAsync();
        using Race race = new();
        Dial first = await race.NextAsync(s_addresses[0]);
        race.Time.Advance(ParallelConnect.HeadStart);
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        (await race.NextAsync(s_addresses[1])).Result.SetResult(socket);
        await race.Winner;
        first.Result.SetResult(late);
        Assert.That(await other.ReceiveAsync(new byte[1]), Is.Zero, "the other end sees it closed");
    }

    [Test]
    public async Task Refusal_should_be_reported_when_no_address_answers()
    {
        using Race race = new();
        (await race.NextAsync(s_addresses[0])).Fail(SocketError.NetworkUnreachable);
        (await race.NextAsync(s_addresses[1])).Fail(SocketError.ConnectionRefused);
        (await race.NextAsync(s_addresses[2])).Fail(SocketError.NetworkUnreachable);
        Assert.That(
            async () => await race.Winner,
            Throws.InstanceOf<SocketException>()
                .With.Property(nameof(SocketException.SocketErrorCode)).EqualTo(SocketError.ConnectionRefused));
    }

    [Test]
    public async Task Cancelled_race_should_end_without_further_dials()
    {
        using Race race = new();
        await race.NextAsync(s_addresses[0]);
        await race.Cancel.CancelAsync();
        Assert.That(async () => await race.Winner, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(race.HasNext, Is.False);
    }

    private sealed class Race : IDisposable
    {
        private readonly Channel<Dial> _dials = Channel.CreateUnbounded<Dial>();

        public Race()
        {
            Winner = ParallelConnect.RunAsync(
                s_addresses,
                (address, cancelled) =>
                {
                    Dial dial = new(address, new TaskCompletionSource<Socket>(), cancelled);
                    _dials.Writer.TryWrite(dial);
                    return dial.Result.Task;
                },
                Time,
                Cancel.Token);
        }

        public FakeTimeProvider Time { get; } = new();

        public CancellationTokenSource Cancel { get; } = new();

        public Task<Socket> Winner { get; }

        public bool HasNext => _dials.Reader.TryPeek(out _);

        public async Task<Dial> NextAsync(IPAddress expected)
        {
            Dial dial = await _dials.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30));
            Assert.That(dial.Address, Is.EqualTo(expected));
            return dial;
        }

        public void Dispose() => Cancel.Dispose();
    }

    private sealed record Dial(IPAddress Address, TaskCompletionSource<Socket> Result, CancellationToken Cancelled)
    {
        public void Fail(SocketError error) => Result.SetException(new SocketException((int)error));
    }
}
