using System.Numerics;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NodeGroups;

namespace EveryIntegration;

/// <summary>Checks that a value arrives whole or is refused, although Native AOT removes the metadata of fields.</summary>
internal static class WholeValues
{
    public static async Task CheckAsync(INode node)
    {
        WholeJson json = WholeJson.Default;
        await ArrivesAsync(new Ticket().Close(), json.Ticket, static read => read.IsClosed);
        await ArrivesAsync(new Pet("Tom"), json.Pet, static read => read.Length == 3);
        await IsNotLostAsync(new Basket { Items = { "tea" } }, json.Basket, static read => read.Items is ["tea"]);
        await IsNotLostAsync(new Counter().Add(), json.Counter, static read => read.Count == 1);
        await IsNotLostAsync<Pet>(new Dog("Rex", "pug"), json.Pet, static read => read is Dog);
        await IsNotLostAsync(new Sum(12), json.Sum, static read => read.Amount == 12);
        await IsNotLostAsync(new Days((1, 2)), json.Days, static read => read.Range == (1, 2));
        await IsNotLostAsync(new Stack<int>([1, 2]), json.StackInt32, static read => read.Peek() == 2);

        async Task IsNotLostAsync<T>(T value, JsonTypeInfo<T> type, Func<T, bool> isWhole)
        {
            try
            {
                await ArrivesAsync(value, type, isWhole);
            }
            catch (NotSupportedException exception)
            {
                Console.WriteLine($"{typeof(T).Name}: {exception.Message}");
            }
        }

        async Task ArrivesAsync<T>(T value, JsonTypeInfo<T> type, Func<T, bool> isWhole)
        {
            RpcMethod<T, bool> check = RpcMethod.Create("values.check", type, json.Boolean);
            using IDisposable handler = node.Handle(check, (read, _, _) => ValueTask.FromResult(isWhole(read)));
            if (!await node.CallAsync(node.Address, check, value))
            {
                throw new InvalidOperationException($"A {typeof(T).Name} has lost data.");
            }
        }
    }

    internal sealed class Ticket
    {
        public bool IsClosed { get; private set; }

        public Ticket Close()
        {
            IsClosed = true;
            return this;
        }
    }

    internal sealed class Basket
    {
        public List<string> Items { get; } = [];
    }

    internal sealed class Counter
    {
        private int _count;

        public int Count => _count;

        public Counter Add()
        {
            _count++;
            return this;
        }
    }

    internal record Pet(string Name)
    {
        public int Length => Name.Length;
    }

    internal sealed record Dog(string Name, string Breed) : Pet(Name);

    internal sealed record Sum(BigInteger Amount);

    internal sealed record Days((int From, int To) Range);
}

[JsonSerializable(typeof(WholeValues.Ticket))]
[JsonSerializable(typeof(WholeValues.Basket))]
[JsonSerializable(typeof(WholeValues.Counter))]
[JsonSerializable(typeof(WholeValues.Pet))]
[JsonSerializable(typeof(WholeValues.Sum))]
[JsonSerializable(typeof(WholeValues.Days))]
[JsonSerializable(typeof(Stack<int>))]
internal sealed partial class WholeJson : JsonSerializerContext;
