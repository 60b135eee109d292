using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Numerics;
using System.Text;

namespace NodeGroups.Tests.Values.Whole;

/// <summary>Generates a nested type of ordinary C# with a value, and passes both to a check.</summary>
internal sealed class ValueGenerator(int seed, ValueGenerator.ICheck check)
{
    private const int SafeShapes = 23;
    private const int RiskyShapes = 11;

    private readonly Random _random = new(seed);

    /// <summary>For each part that cannot arrive whole, a word by which an error names it.</summary>
    private readonly List<string> _risks = [];

    internal interface ICheck
    {
        void Check<T>(T value, IReadOnlyList<string> risks);
    }

    public void Run()
    {
        int depth = _random.Next(1, 4);
        switch (_random.Next(12))
        {
            case 0 or 1:
                Wrap(() => _random.Next(1, int.MaxValue), depth);
                break;
            case 2 or 3:
                Wrap(() => $"text <{_random.Next()}> é", depth);
                break;
            case 4:
                Wrap(() => (decimal?)_random.Next(1, 100_000) / 100, depth);
                break;
            case 5:
                Wrap(() => DateTimeOffset.UnixEpoch.AddSeconds(_random.Next()), depth);
                break;
            case 6:
                Wrap(() => (DayOfWeek)_random.Next(1, 7), depth);
                break;
            case 7:
                Wrap(() => new Vector2(_random.Next(1, 99), _random.Next(1, 99)), depth);
                break;
            case 8:
                Wrap(() => new[] { (byte)_random.Next(256) }, depth);
                break;
            case 9:
                Risk(nameof(BigInteger), () => new BigInteger(_random.Next(1, int.MaxValue)), depth);
                break;
            case 10:
                Risk(nameof(Complex), () => new Complex(_random.Next(1, 99), 1), depth);
                break;
            default:
                Risk(nameof(StringBuilder), () => new StringBuilder().Append(_random.Next()), depth);
                break;
        }
    }

    private static T With<T>(T value, Action<T> change)
    {
        change(value);
        return value;
    }

    private void Risk<T>(string name, Func<T> next, int depth)
    {
        _risks.Add(name);
        Wrap(next, depth);
    }

    private void Wrap<T>(Func<T> next, int depth)
    {
        if (depth-- == 0)
        {
            check.Check(next(), _risks);
        }
        else if (_random.Next(5) == 0)
        {
            WrapRiskily(next, depth);
        }
        else
        {
            WrapSafely(next, depth);
        }
    }

    private void WrapSafely<T>(Func<T> next, int depth)
    {
        Action wrap = _random.Next(SafeShapes) switch
        {
            0 => () => Wrap(() => new Positional<T>(next(), 7), depth),
            1 => () => Wrap(() => (PositionalStruct<T>?)new PositionalStruct<T>(next()), depth),
            2 => () => Wrap(() => new Settable<T> { Value = next() }, depth),
            3 => () => Wrap(() => With(new PrivateSetter<T>(), made => made.Put(next())), depth),
            4 => () => Wrap(() => With(new InheritedSetter<T>(), made => made.Put(next())), depth),
            5 => () => Wrap(() => new GetterOnly<T>(next()), depth),
            6 => () => Wrap(() => new GetterOnlyStruct<T>(next()), depth),
            7 => () => Wrap(() => new ListWithoutSetter<T> { Items = { next(), next() } }, depth),
            8 => () => Wrap(() => new PublicField<T> { Value = next() }, depth),
            9 => () => Wrap(() => new ReadOnlyField<T>(next()), depth),
            10 => () => Wrap(() => new Cached<T> { Value = next() }, depth),
            11 => () => Wrap<PrivateSetter<T>>(() => With(new InheritedSetter<T>(), made => made.Put(next())), depth),
            12 => () => Wrap(() => (next(), "second"), depth),
            13 => () => Wrap(() => new { Value = next() }, depth),
            14 => () => Wrap(() => new[] { next(), next() }, depth),
            15 => () => Wrap<IReadOnlyList<T>>(() => [next(), next()], depth),
            16 => () => Wrap(() => new Dictionary<string, T> { ["a"] = next(), ["B"] = next() }, depth),
            17 => () => Wrap(() => ImmutableList.Create(next(), next()), depth),
            18 => () => Wrap(() => new Queue<T>([next(), next()]), depth),
            19 => () => Wrap(() => new[] { new SharedEmpty<T>(next()), new SharedEmpty<T>() }, depth),
            20 => () => Wrap(() => new Caseless<T> { Items = { ["a"] = next() } }, depth),
            21 => () => Wrap(() => new ObjectField<T> { Value = next(), Tag = "tag" }, depth),
            _ => () => Wrap(() => KeyValuePair.Create(3, next()), depth),
        };
        wrap();
    }

    private void WrapRiskily<T>(Func<T> next, int depth)
    {
        Action wrap = _random.Next(RiskyShapes) switch
        {
            0 => () => Risk<Positional<T>>("Extra", () => new Derived<T>(next(), 5), depth),
            1 => () => Risk("Lines", () => With(new ListView<T>(), made => made.Add(next())), depth),
            2 => () => Risk("Total", () => With(new Page<T> { next() }, made => made.Total = 9), depth),
            3 => () => Risk("Stack", () => new Stack<T>([next(), next(), next()]), depth),
            4 => () => Risk("Stack", () => new ConcurrentStack<T>([next(), next(), next()]), depth),
            5 => () => Risk("Stack", () => ImmutableStack.Create(next(), next(), next()), depth),
            6 => () => Risk<IHolder<T>>("IHolder", () => new Holder<T>(next()), depth),
            7 => () => Risk("Secret", () => With(new Secret<T>(), made => made.Put(next())), depth),
            8 => () => Risk("Unbound", () => new Unbound<T>(next()), depth),
            9 => () => Risk<Positional<T>>("its class", () => new Stateless<T>(next()), depth),
            _ => () => Risk("ReadOnlyCollection", () => new List<T> { next() }.AsReadOnly(), depth),
        };
        wrap();
    }
}
