using NodeGroups;

namespace Shop;

/// <summary>Greets callers, and counts the visits to all replicas.</summary>
internal sealed class Reception(INode node)
{
    private int _visits;

    public string Greet(string name) => $"Hello {name}, this is {node.Name}. I know of {Volatile.Read(ref _visits)} visits.";

    public Task CountVisitAsync()
    {
        Interlocked.Increment(ref _visits);
        return Task.CompletedTask;
    }
}
