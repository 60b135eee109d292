namespace NodeGroups.Trials;

/// <summary>A program that provokes one kind of fault for a given time.</summary>
/// <param name="Name">The name for <c>--case</c>.</param>
/// <param name="Purpose">The purpose, as a sentence.</param>
/// <param name="RunAsync">Runs until its token is cancelled, which is its orderly end, and returns figures as a
/// sentence. Throws <see cref="StressFailedException"/> if a check fails.</param>
internal sealed record StressCase(string Name, string Purpose, Func<CancellationToken, Task<string>> RunAsync);
