using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR.Tests;

/// <summary>The bytes of notes and the names of channels, which servers of different versions share.</summary>
internal sealed class HubPacketFormatTests
{
    private static readonly SerializedMessage[] s_payloads = [new("j", new byte[] { 0xAB })];
    private static readonly RouteKey s_key = RouteKey.Group("é");

    private static readonly (HubPacket Note, string Hex)[] s_goldens =
    [
        (new Delivery(300, [s_key], ["c"], s_payloads), "01 AC02 01 0201E901 01 0163 01 016A 01AB"),
        (new Mute(s_key, 5), "02 0201E901 05"),
        (Mute.Everything, "02 0000 FFFFFFFFFFFFFFFF7F"),
        (new Request(0, Unmute.Everything), "06 00 0000"),
        (new Answer(7, true) { Error = "e", Connections = [("c", "u")] }, "03 07 01 0165 00 01 0163 0175"),
        (new Cancellation("i"), "04 0169"),
        (new GapNotice(), "05"),
        (new Request(7, new Unmute(s_key)), "06 07 0201E901"),
        (new Request(7, new GroupChange("c", "g", true)), "07 07 0163 0167 01"),
        (new Request(7, new ClientCall("c", "i", s_payloads)), "08 07 0163 0169 01 016A 01AB"),
        (new Request(7, new PresenceQuery(RouteKey.All)), "09 07 0000"),
    ];

    [Test]
    public void Notes_should_keep_their_bytes_and_ignore_later_fields()
    {
        foreach ((HubPacket note, string hex) in s_goldens)
        {
            byte[] bytes = Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));

            Assert.That(HubPacketWriter.Write(note), Is.EqualTo(bytes), hex);
            Assert.That(HubPacketWriter.Write(HubPacketReader.Read([.. bytes, 1, 2])!), Is.EqualTo(bytes), hex);
        }
    }

    [Test]
    public void Reader_should_refuse_every_cut_note_and_throw_for_no_changed_byte()
    {
        foreach (byte[] bytes in s_goldens.Select(static golden => HubPacketWriter.Write(golden.Note)))
        {
            for (int i = 0; i < bytes.Length; i++)
            {
                Assert.That(HubPacketReader.Read(bytes.AsSpan(0, i)), Is.Null);
                byte[] changed = [.. bytes, .. Enumerable.Repeat((byte)0xFF, 10)];
                for (int value = 0; value < 256; value++)
                {
                    changed[i] = (byte)value;
                    if (HubPacketReader.Read(changed) is { } note)
                    {
                        Assert.That(HubPacketWriter.Write(note), Has.Length.AtMost(changed.Length));
                    }
                }
            }
        }
    }

    [Test]
    public void Channel_of_a_hub_should_keep_its_name()
    {
        Assert.That(HubChannel.NameFor("Shop.Hubs+Chät`1"), Is.EqualTo("signalr:Shop.Hubs.Ch.t.1:a8ded840d58f12e6"));
    }
}
