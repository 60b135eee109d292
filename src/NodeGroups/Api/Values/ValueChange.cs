using System.Diagnostics.CodeAnalysis;

namespace NodeGroups.Values;

/// <summary>A change of a shared value.</summary>
/// <typeparam name="T">The values' type.</typeparam>
/// <param name="Key">The key.</param>
/// <param name="Value">The new value; the default of its type after a removal.</param>
/// <param name="IsRemoved">Whether the value was removed.</param>
public readonly record struct ValueChange<T>(
    string Key, T? Value, [property: MemberNotNullWhen(false, "Value")] bool IsRemoved);
