using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Validates the name of a distributed cache, and derives the names of its RPC methods.</summary>
internal static class CacheNames
{
    public const int Length = 64;

    public static bool IsValid(string name) => NameRules.IsValid(name) && name.Length <= Length;

    public static string Pull(string cache) => $"nodegroups.cache.pull.{cache}";

    public static string Describe(string cache) => $"nodegroups.cache.describe.{cache}";

    public static string Remove(string cache) => $"nodegroups.cache.remove.{cache}";
}
