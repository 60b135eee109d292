namespace NodeGroups.Fuzzing;

/// <summary>An input for which a decoder breaks a promise.</summary>
/// <param name="Problem">The promise that it breaks.</param>
/// <param name="Input">The input, as short as it could be made.</param>
/// <param name="Allocated">The bytes that it allocates.</param>
internal sealed record Finding(string Problem, byte[] Input, long Allocated);
