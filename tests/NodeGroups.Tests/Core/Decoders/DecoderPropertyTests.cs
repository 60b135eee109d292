using System.Reflection;
using NodeGroups.Fuzzing;

namespace NodeGroups.Tests.Decoders;

/// <summary>Every decoder reads damaged messages without an exception that its callers do not handle, and within its
/// bound of memory. <c>tests/Campaigns/NodeGroups.Fuzzing</c> runs the same table for longer.</summary>
internal sealed class DecoderPropertyTests
{
    private const int Inputs = 2000;

    private static IReadOnlyList<Decoder> All => DecoderTable.All;

    [TestCaseSource(nameof(All))]
    public void Decoder_should_accept_real_messages(Decoder decoder)
    {
        DecoderCheck check = new(decoder);
        Assert.That(decoder.Samples, Is.Not.Empty);
        foreach (byte[] sample in decoder.Samples)
        {
            Assert.That((check.Run(sample), check.IsValid), Is.EqualTo(((string?)null, true)), Describe(sample));
        }
    }

    [TestCaseSource(nameof(All))]
    [Sweep(HasDistinctCases = true)]
    public void Decoder_should_keep_its_promises_when_messages_are_damaged(Decoder decoder)
    {
        DecoderCheck check = new(decoder);
        Mutator mutator = new(seed: 1);
        for (int i = 0; i < Inputs; i++)
        {
            byte[] input = mutator.Next(decoder.Samples, decoder.Seal);
            Assert.That(check.Run(input), Is.Null, Describe(input));
        }
    }

    [Test]
    public void Every_value_that_nodes_exchange_should_have_a_decoder()
    {
        Type[] types = typeof(Node).Assembly.GetTypes();
        IEnumerable<Type> ofMethods = types
            .SelectMany(type => type.GetProperties(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Select(property => property.PropertyType)
            .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(RpcMethod<,>))
            .SelectMany(type => type.GetGenericArguments());
        IEnumerable<Type> ofLines = types.Select(type => type.BaseType).OfType<Type>()
            .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(LineFormat<>))
            .SelectMany(type => type.GetGenericArguments());
        Type[] values = [.. ofMethods.Concat(ofLines).Distinct()];

        Assert.That(values, Has.Length.GreaterThan(15));
        Assert.That(values.Except(All.Select(decoder => decoder.Value)), Is.Empty, "add a row to the table");
    }

    private static string Describe(byte[] input) => Convert.ToHexStringLower(input);
}
