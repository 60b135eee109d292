using NodeGroups.Runtime;

namespace NodeGroups.Tests.Runtime;

internal sealed class WaiterTableTests
{
    [Test]
    public void Token_should_find_its_own_waiter_only_however_often_its_place_is_used()
    {
        WaiterTable<object> table = new();
        List<long> old = [];
        for (int i = 0; i < 1_000; i++)
        {
            object waiter = new();
            long token = table.Add(waiter);
            Assert.That(old.Find(one => table.Remove(one) is not null), Is.Zero, "a late answer found another waiter");
            Assert.That(table.Remove(token), Is.SameAs(waiter));
            old.Add(token);
        }
    }
}
