namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>One measured value.</summary>
/// <param name="Name">What it is, with its unit.</param>
/// <param name="Value">The value.</param>
/// <param name="Format">How to print it.</param>
internal sealed record Figure(string Name, double Value, string Format);
