namespace NodeGroups;

/// <summary>The result type of a method that returns no value.</summary>
public readonly record struct Nothing;
