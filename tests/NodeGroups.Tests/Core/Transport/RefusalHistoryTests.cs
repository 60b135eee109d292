using Microsoft.Extensions.Time.Testing;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The refused connections that a status shows.</summary>
internal sealed class RefusalHistoryTests
{
    [Test]
    public void Repeated_refusal_should_be_counted_with_its_latest_text()
    {
        FakeTimeProvider time = new();
        RefusalHistory history = new(time);

        history.Add("10.0.0.1", TransportFailureReason.NotTrusted, "here it is 08:15");
        history.Add("10.0.0.2", TransportFailureReason.NotTrusted, "another node");
        time.Advance(TimeSpan.FromMinutes(1));
        history.Add("10.0.0.1", TransportFailureReason.NotTrusted, "here it is 08:16");

        Assert.That(history.Latest, Is.EqualTo(new ConnectionRefusal[]
        {
            new("10.0.0.1", "here it is 08:16", 2, TimeSpan.Zero),
            new("10.0.0.2", "another node", 1, TimeSpan.FromMinutes(1)),
        }));
    }

    [Test]
    public void History_should_be_short_and_forget_after_an_hour()
    {
        FakeTimeProvider time = new();
        RefusalHistory history = new(time);

        for (int i = 0; i < 100; i++)
        {
            history.Add($"10.0.0.{i}", TransportFailureReason.WrongCluster, new string('x', 10_000));
        }

        Assert.That(history.Latest, Has.Count.EqualTo(8).And.All.Property("Reason").Length.LessThan(310));
        Assert.That(history.Latest[0].Peer, Is.EqualTo("10.0.0.99"));
        time.Advance(TimeSpan.FromHours(1));
        Assert.That(history.Latest, Is.Empty);
    }

    /// <summary>A node that accepts insecure peers tries encryption first.</summary>
    [Test]
    public void Peer_that_connected_without_encryption_should_not_be_shown_as_refused_for_it()
    {
        RefusalHistory history = new(TimeProvider.System);
        history.Add("10.0.0.1", TransportFailureReason.NotEncrypted, "it speaks TLS");
        history.Add("10.0.0.1", TransportFailureReason.WrongCluster, "it is of another cluster");
        history.Add("10.0.0.2", TransportFailureReason.NotEncrypted, "it speaks TLS");

        history.Forget("10.0.0.1", TransportFailureReason.NotEncrypted);

        Assert.That(history.Latest.Select(static one => one.Reason), Is.EqualTo(
            ["it speaks TLS", "it is of another cluster"]));
    }

    [TestCase(TransportFailureReason.Garbage)]
    [TestCase(TransportFailureReason.Silent)]
    [TestCase(TransportFailureReason.Limit)]
    public void Refusal_that_no_setting_causes_should_not_displace_others(TransportFailureReason reason)
    {
        RefusalHistory history = new(TimeProvider.System);

        history.Add("10.0.0.1", reason, "a port scan");

        Assert.That(history.Latest, Is.Empty);
    }

    [Test]
    public void Peer_that_gives_up_should_not_hide_why_it_was_refused()
    {
        RefusalHistory history = new(new FakeTimeProvider());

        history.Add("10.0.0.1", TransportFailureReason.NotTrusted, "another key");
        history.Add("10.0.0.1", TransportFailureReason.NotTrusted, RefusalHistory.EndedDuringTls);

        Assert.That(history.Latest.Single().Reason, Is.EqualTo("another key"));
    }
}
