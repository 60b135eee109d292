namespace NodeGroups.Trials;

/// <summary>A program that provokes one kind of fault for a given time.</summary>
/// <param name="Name">The name for <c>--case</c>.</param>
/// <param name="Purpose">The purpose, as a sentence.</param>
/// <param name="RunAsync">Runs for the given time, and returns figures as a sentence. The time counts from when its nodes
/// have started, or a busy machine would leave none of it. Throws <see cref="StressFailedException"/> if a check
/// fails.</param>
internal sealed record StressCase(string Name, string Purpose, Func<TimeSpan, Task<string>> RunAsync);
