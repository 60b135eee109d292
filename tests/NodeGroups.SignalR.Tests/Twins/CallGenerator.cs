namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>Makes the sequence of a seed. It consists of steps, and the calls of one step overlap.</summary>
internal sealed class CallGenerator
{
    private const int FirstClients = 4;
    private const int FurtherSteps = 24;

    /// <summary>One seed in so many has a value of megabytes, which takes longer than all its other calls.</summary>
    private const int OversizedEvery = 20;

    private static readonly Reply[] s_completions =
        [Reply.Text, Reply.Null, Reply.NoResult, Reply.WrongType, Reply.Error];

    private readonly Random _random;
    private readonly int _seed;
    private readonly List<string> _connections = [];
    private readonly string[] _names;
    private int _lastNumber;

    private CallGenerator(int seed)
    {
        _seed = seed;
        _random = new Random(seed);

        // Groups and users share these names. The seed in them keeps the mutes of earlier sequences out of this one.
        _names = [$"red-{seed}", $"RED-{seed}", $"grün:*{seed}"];
    }

    public static List<Call[]> Generate(int seed) => [.. new CallGenerator(seed).NextSteps()];

    private IEnumerable<Call[]> NextSteps()
    {
        for (int i = 0; i < FirstClients; i++)
        {
            yield return [WithCaller(NextConnect())];
        }

        yield return [.. _connections.Select(id => WithCaller(new ChangeGroup(id, Pick(_names), IsJoin: true)))];
        if (_seed % OversizedEvery == 0)
        {
            yield return [WithCaller(NextOversized())];
        }

        for (int i = 0; i < FurtherSteps; i++)
        {
            yield return OneIn(6) ? NextOverlappingCalls() : [WithCaller(NextCall())];
        }
    }

    private Call NextCall() => _random.Next(20) switch
    {
        0 or 1 => NextConnect(),
        2 => new Disconnect(Pick(_connections)),
        < 8 => new ChangeGroup(NextConnectionId(), NextGroup(isInList: false), IsJoin: !OneIn(3))
        {
            IsCancelled = OneIn(6),
        },
        < 11 => SometimesOdd(NextInvoke([.. s_completions, Reply.CallerCancels, Reply.ClientDisconnects])),
        _ => SometimesOdd(NextSend(NextPlainPayload())),
    };

    /// <summary>Adds one reason to fail at most, because no contract says which of two is reported.</summary>
    private Message SometimesOdd(Message message) => _random.Next(16) switch
    {
        0 => message with { IsCancelled = true },
        1 => message with { Payload = Payload.OnlyForJson },
        2 => message with { Payload = Payload.OnlyForMessagePack },
        _ => message,
    };

    /// <summary>Returns calls of which none decides who gets another, so that only one outcome is right.</summary>
    private Call[] NextOverlappingCalls()
    {
        string changingGroup = Pick(_names);
        Call[] calls =
        [
            .. Enumerable.Range(0, _random.Next(2, 10))
                .Select(_ => NextSend(NextPlainPayload()))
                .Where(send => send.Name != changingGroup && send.List?.Contains(changingGroup) != true),
            .. Enumerable.Range(0, _random.Next(3)).Select(_ => NextInvoke(s_completions)),
            .. _connections.Where(_ => OneIn(3)).Select(id => new ChangeGroup(id, changingGroup, IsJoin: !OneIn(3))),
        ];
        _random.Shuffle(calls);
        return [.. calls.Select(WithCaller)];
    }

    /// <summary>The kinds come in rotation, so that few seeds suffice for all.</summary>
    private Call NextOversized()
    {
        Payload payload = OneIn(2) ? Payload.Oversized : Payload.OversizedTogether;
        return (_seed / OversizedEvery % 4) switch
        {
            1 => new Send(++_lastNumber, payload, Audience.Client, Pick(_connections), List: null),
            2 => NextSend(payload),
            3 => new Invoke(++_lastNumber, payload, Pick(_connections), Reply.Text),
            _ => new Invoke(++_lastNumber, Payload.Text, Pick(_connections), Reply.Oversized),
        };
    }

    private Connect NextConnect()
    {
        _connections.Add($"client-{_seed}-{_connections.Count}");
        return new Connect(_connections[^1], OneIn(5) ? null : NextName(), UsesMessagePack: OneIn(2));
    }

    private Send NextSend(Payload payload)
    {
        // A send to one connection has the most special cases.
        Audience audience = OneIn(6) ? Audience.Client : Pick(Enum.GetValues<Audience>());
        string? name = audience switch
        {
            Audience.Client => NextConnectionId(),
            Audience.Group or Audience.GroupExcept or Audience.User => NextName(),
            _ => null,
        };
        string?[]? list = audience switch
        {
            Audience.AllExcept or Audience.GroupExcept or Audience.Clients => NextList(NextConnectionId),
            Audience.Groups => NextList(() => NextGroup(isInList: true)),
            Audience.Users => NextList(NextName),
            _ => null,
        };
        return new Send(++_lastNumber, payload, audience, name, list);
    }

    private Invoke NextInvoke(Reply[] replies)
    {
        // A cancellation during a long write would race with its end, and SignalR throws differently for each.
        Reply reply = Pick(replies);
        Payload payload = reply == Reply.CallerCancels ? Payload.Text : NextPlainPayload();
        return new Invoke(++_lastNumber, payload, NextConnectionId(), reply);
    }

    private Payload NextPlainPayload() =>
        OneIn(50) ? Payload.Large : Pick([Payload.Text, Payload.Null, Payload.Nested, Payload.Bytes]);

    private string?[]? NextList(Func<string?> nextItem) =>
        OneIn(30) ? null : [.. Enumerable.Range(0, _random.Next(5)).Select(_ => nextItem())];

    private string? NextConnectionId() => OneIn(6) ? Pick([null, null, "", "unknown"]) : Pick(_connections);

    private string? NextName() => OneIn(6) ? Pick([null, null, "", new string('n', 300)]) : Pick(_names);

    /// <summary>The group without a name has members in even seeds, and is in lists in odd ones. SignalR alone refuses
    /// such a list, so it cannot show what members should get.</summary>
    private string? NextGroup(bool isInList)
    {
        string? name = NextName();
        return name == "" && isInList == int.IsEvenInteger(_seed) ? Pick(_names) : name;
    }

    private Call WithCaller(Call call) => call with { Caller = _random.Next(Call.Callers) };

    private bool OneIn(int count) => _random.Next(count) == 0;

    private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];
}
