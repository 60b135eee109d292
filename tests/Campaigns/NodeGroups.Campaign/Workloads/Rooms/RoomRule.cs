using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace NodeGroups.Campaign;

/// <summary>While all instances reach each other, the requests of a room run on one instance at a time, and a room with
/// a hub stays there until that instance stops.</summary>
internal sealed class RoomRule(Shop shop)
{
    private readonly List<Visit> _running = [];

    /// <summary>The latest request of each room that keeps its key.</summary>
    private readonly Dictionary<string, Visit> _kept = [];

    /// <returns>What to dispose when the request ends.</returns>
    public IDisposable Enter(RoomServer server, HttpContext http, bool keepsKey)
    {
        Visit visit = new(this, (string)http.GetRouteValue("room")!, server, shop.Now);

        // An instance that was apart may have taken a kept key, too. The older hold is then lost.
        bool keptKeysStay = !shop.Ward.HasSilentVictim;
        if (_running.Find(other => Conflict(other, visit)) is { } running)
        {
            Report(visit, $"runs on {running.Server.Node.Name}");
        }
        else if (keptKeysStay && _kept.GetValueOrDefault(visit.Room) is { Server.IsStopping: false } kept
            && Conflict(kept, visit))
        {
            Report(visit, $"is kept by {kept.Server.Node.Name}");
        }

        _running.Add(visit);
        if (keepsKey)
        {
            _kept[visit.Room] = visit;
        }

        return visit;
    }

    public void OnKilled(NodeId killed)
    {
        _running.RemoveAll(visit => visit.Server.Node.Id == killed);
        Forget(visit => visit.Server.Node.Id == killed);
    }

    public void CheckAtRest()
    {
        foreach (Visit visit in _running)
        {
            if (_running.Find(other => other.Room == visit.Room && other.Server != visit.Server) is { } other)
            {
                Report(visit, $"still runs on {other.Server.Node.Name} at rest");
            }
        }

        // The ward forgets its victims now, one of which may have lost a key.
        Forget(_ => shop.Ward.HadTrouble);
    }

    private bool Conflict(Visit earlier, Visit later) => earlier.Room == later.Room && earlier.Server != later.Server
        && !shop.Ward.HadFaultSince(earlier.Start)
        && !shop.Ward.IsSick(earlier.Server.Node.Id) && !shop.Ward.IsSick(later.Server.Node.Id);

    private void Forget(Predicate<Visit> isOutdated) =>
        _kept.Values.ToList().FindAll(isOutdated).ForEach(visit => _kept.Remove(visit.Room));

    private void Report(Visit visit, string conflict) =>
        shop.Referee.Report($"On {visit.Server.Node.Name}: A request runs in the room {visit.Room}, which {conflict}.");

    private sealed class Visit(RoomRule rule, string room, RoomServer server, TimeSpan start) : IDisposable
    {
        public string Room => room;

        public RoomServer Server => server;

        public TimeSpan Start => start;

        public void Dispose() => rule._running.Remove(this);
    }
}
