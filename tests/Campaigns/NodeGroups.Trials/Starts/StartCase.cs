namespace NodeGroups.Trials;

/// <summary>A case of the trial <c>starts</c>. Its name also names its log.</summary>
internal sealed record StartCase(string Name, Func<StartSite, Task> RunAsync);
