using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Draws distinct random gossip targets for a sender in the gossip simulation (<see cref="SpreadModel"/>), uniformly
/// among the other nodes.
/// </summary>
internal sealed class TargetDraw(int nodes, int fanout)
{
    /// <summary>The most targets for rejection sampling. More are drawn by a partial Fisher-Yates shuffle.</summary>
    private const int RedrawLimit = 64;
    private readonly uint _peers = (uint)(nodes - 1);
    private uint[] _targets = new uint[fanout];
    private uint[]? _deck;

    /// <summary>Puts the deck in order, so that a trial does not depend on the trials before it.</summary>
    public void Reset()
    {
        for (int i = 0; i < (_deck?.Length ?? 0); i++)
        {
            _deck![i] = (uint)i;
        }
    }

    /// <summary>Draws targets of one sender; they are valid until the next draw.</summary>
    /// <param name="sender">The sender.</param>
    /// <param name="count">How many; at most all others.</param>
    /// <param name="random">The source of the choice.</param>
    public ReadOnlySpan<uint> Next(uint sender, int count, ref RandomState random)
    {
        if (count > _targets.Length)
        {
            _targets = new uint[Math.Max(count, 2 * _targets.Length)];
        }

        Span<uint> targets = _targets.AsSpan(0, count);
        if (count > RedrawLimit || count * 2L > _peers)
        {
            Deal(targets, ref random);
        }
        else
        {
            ulong seen = 0;
            for (int i = 0; i < targets.Length; i++)
            {
                // A bit mask of the lowest six bits rules out most duplicates without a search.
                uint target = random.Below(_peers);
                while (((seen >> (int)target) & 1) != 0 && targets[..i].Contains(target))
                {
                    target = random.Below(_peers);
                }

                seen |= 1UL << (int)target;
                targets[i] = target;
            }
        }

        for (int i = 0; i < targets.Length; i++)
        {
            targets[i] += targets[i] >= sender ? 1u : 0u;
        }

        return targets;
    }

    private void Deal(Span<uint> targets, ref RandomState random)
    {
        if (_deck is null)
        {
            _deck = new uint[_peers];
            Reset();
        }

        uint[] deck = _deck;
        for (int i = 0; i < targets.Length; i++)
        {
            int j = i + (int)random.Below((uint)(deck.Length - i));
            (deck[i], deck[j]) = (deck[j], deck[i]);
            targets[i] = deck[i];
        }
    }
}
