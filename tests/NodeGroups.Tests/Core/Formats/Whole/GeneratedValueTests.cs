using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Values.Whole;

/// <summary>Seeded types and values: each arrives equal, or its sender throws an error that names a member and a
/// fix.</summary>
internal sealed class GeneratedValueTests
{
    [Test]
    [Seeds]
    [Category("Slow")]
    public void Value_should_arrive_equal_or_fail_at_its_sender()
    {
        Transfer transfer = new();
        foreach (int batch in SeedsAttribute.Of(Enumerable.Range(0, 20)))
        {
            for (int seed = batch * 250; seed < (batch + 1) * 250; seed++)
            {
                transfer.Seed = seed;
                new ValueGenerator(seed, transfer).Run();
            }
        }

        Assert.That(Math.Min(transfer.Arrived, transfer.Refused), Is.GreaterThan(50), "both outcomes occur");
    }

    /// <summary>Prints all state of a value from its fields, without the serializer's help.</summary>
    private static string Print(object? value)
    {
        switch (value)
        {
            case null or string or StringBuilder or IFormattable or JsonElement:
                return string.Create(CultureInfo.InvariantCulture, $"'{value}'");
            case IEnumerable items:
                object? total = value.GetType().GetProperty(nameof(Page<>.Total))?.GetValue(value);
                bool? ignoresCase = (value as IDictionary)?.Contains("A");
                return $"{total}{ignoresCase}[{string.Join(", ", items.Cast<object>().Select(Print))}]";
            default:
                List<string> fields = [];
                for (Type? level = value.GetType(); level is not null; level = level.BaseType)
                {
                    fields.AddRange(level
                        .GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
                        .Where(static field => field.Name != "_text")
                        .Select(field => $"{field.Name}={Print(field.GetValue(value))}"));
                }

                return $"({string.Join(", ", fields)})";
        }
    }

    private sealed class Transfer : ValueGenerator.ICheck
    {
        public int Seed { get; set; }

        public int Arrived { get; private set; }

        public int Refused { get; private set; }

        public void Check<T>(T value, IReadOnlyList<string> risks)
        {
            string context = $"seed {Seed}, {ExceptionText.NameOf(typeof(T))}";
            ValueFormat<T> format = Topic.Create<T>("values").Format;
            byte[] json;
            try
            {
                json = format.Write(value);
            }
            catch (NotSupportedException exception) when (risks.Count > 0)
            {
                // A member that receivers cannot set is named in place of the part that keeps them from setting it.
                string names = $@"{string.Join('|', risks)}|>\.(Value|Items) would";
                Assert.That(exception.Message, Does.Match(names).And.Match(@"\[Json\w+|Use a list"), context);
                Refused++;
                return;
            }

            Assert.That(format.Read(json, out T? read), Is.Null, context);
            Assert.That(Print(read), Is.EqualTo(Print(value)), context);
            Arrived++;
        }
    }
}
