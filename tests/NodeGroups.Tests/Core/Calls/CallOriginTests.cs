using System.Diagnostics;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class CallOriginTests
{
    [Test]
    public void Call_of_a_handler_should_be_marked_and_carry_the_trace_that_every_node_reads()
    {
        using Activity activity = new Activity("test").SetIdFormat(ActivityIdFormat.W3C).Start();
        string ordinary = CallOrigin.Write(isFromHandler: false);
        string nested = CallOrigin.Write(isFromHandler: true);

        Assert.That(ordinary, Is.EqualTo(activity.Id));
        Assert.That(CallOrigin.IsFromHandler(ordinary), Is.False);
        Assert.That(CallOrigin.IsFromHandler(nested), Is.True);
        Assert.That(ActivityContext.TryParse(nested, null, out ActivityContext read), Is.True);
        Assert.That(read, Is.EqualTo(activity.Context));
    }

    [Test]
    public void Call_without_a_trace_should_carry_the_mark_alone()
    {
        Activity.Current = null;

        Assert.That(CallOrigin.Write(isFromHandler: false), Is.Empty);
        string nested = CallOrigin.Write(isFromHandler: true);
        Assert.That(CallOrigin.IsFromHandler(nested), Is.True);
        Assert.That(ActivityContext.TryParse(nested, null, out _), Is.False);
    }
}
