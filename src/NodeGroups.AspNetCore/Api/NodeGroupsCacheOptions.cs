using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>The options of <c>AddNodeGroupsDistributedCache</c>. Give all instances the same.</summary>
public sealed class NodeGroupsCacheOptions
{
    private const int NameLength = 64;
    private const int FewestBytes = 1 << 20;

    /// <summary>Gets or sets the name of the cache. Only instances with the same name share entries.</summary>
    /// <value><c>default</c> by default; at most 64 characters.</value>
    public string Name { get; set; } = "default";

    /// <summary>Gets or sets the memory that the entries may take on each instance. Beyond it, those that were written or
    /// renewed longest ago are evicted.</summary>
    /// <value>128 MiB by default; at least 1 MiB.</value>
    public long BytesLimit { get; set; } = 128 << 20;

    /// <exception cref="NodeOptionsException">An option is not valid.</exception>
    internal void Validate()
    {
        if (!NameRules.IsValid(Name) || Name.Length > NameLength)
        {
            throw new NodeOptionsException($"The distributed cache's Name must have 1 to {NameLength} ASCII letters, digits, "
                + "'.', '_', '-' or ':', beginning with a letter or digit.");
        }

        if (BytesLimit < FewestBytes)
        {
            throw new NodeOptionsException(
                $"The distributed cache's BytesLimit is {BytesLimit}, but must be at least {FewestBytes}, which is 1 MiB.");
        }
    }
}
