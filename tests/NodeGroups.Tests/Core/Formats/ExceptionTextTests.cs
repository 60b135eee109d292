using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class ExceptionTextTests
{
    private static readonly string s_long = new('x', ProtocolLimits.ErrorTextBytes);

    [Test]
    public void Exception_should_be_described_by_its_type_and_message_whatever_its_message_throws()
    {
        (Exception Exception, string Text)[] expected =
        [
            (new InvalidOperationException("bad"), "InvalidOperationException: bad"),
            (new InvalidOperationException(""), "InvalidOperationException"),
            (new Mute(), "Mute"),
            (new AggregateException(new Mute()), "AggregateException"),
            (new Wrong<Dictionary<int, string[]>>(), "Wrong<Dictionary<Int32, String[]>>"),
        ];
        Assert.That(
            expected.Select(one => ExceptionText.Describe(one.Exception)),
            Is.EqualTo(expected.Select(one => one.Text)));
    }

    [Test]
    public void Exception_with_a_long_message_should_be_described_within_the_limit()
    {
        string text = ExceptionText.Describe(new Wordy(s_long));
        Assert.That(text, Is.EqualTo($"Wordy: {s_long}"[..ProtocolLimits.ErrorTextBytes]));
        string emoji = ExceptionText.Describe(new Wordy($"{s_long[8..]}\U0001F600"));
        Assert.That(emoji, Is.EqualTo($"Wordy: {s_long[8..]}"), "half a character is left out");
    }

    private sealed class Mute : Exception
    {
        public override string Message => throw new InvalidOperationException();
    }

    private sealed class Wrong<T> : Exception
    {
        public override string Message => null!;
    }

    private sealed class Wordy(string message) : Exception(message);
}
