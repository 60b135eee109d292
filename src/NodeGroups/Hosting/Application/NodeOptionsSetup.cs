using Microsoft.Extensions.Options;

namespace NodeGroups;

/// <summary>The options callback of one call of <c>AddNodeGroups</c>. It is registered like a
/// <c>Configure&lt;NodeOptions&gt;</c>, so that both kinds run in the order of registration.</summary>
internal sealed class NodeOptionsSetup(IServiceProvider provider, Action<IServiceProvider, NodeOptions> configure)
    : IConfigureOptions<NodeOptions>
{
    /// <summary>Whether this thread is in a callback. A callback that reads <c>IOptions&lt;NodeOptions&gt;</c> gets
    /// them without the callbacks, or it would call itself forever.</summary>
    [ThreadStatic]
    private static bool s_isRunning;

    public void Configure(NodeOptions options)
    {
        if (!s_isRunning)
        {
            Run(options);
        }
    }

    /// <summary>Runs the callback for the node itself, also inside the callback of another node.</summary>
    public void Run(NodeOptions options)
    {
        bool wasRunning = s_isRunning;
        s_isRunning = true;
        try
        {
            configure(provider, options);
        }
        finally
        {
            s_isRunning = wasRunning;
        }
    }
}
