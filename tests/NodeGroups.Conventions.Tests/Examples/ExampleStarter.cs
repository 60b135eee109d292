using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Conventions.Tests;

/// <summary>Starts what an example starts with <see cref="Node"/>, <see cref="NodeHost"/> and
/// <see cref="WebApplication"/>: the same, but in the cluster's network or at a free port.</summary>
internal sealed partial class ExampleStarter(ExampleProgram program)
{
    private readonly ExampleCluster _cluster = program.Cluster;

    /// <summary>Gets or sets the program's arguments.</summary>
    public string[] Arguments { get; set; } = [];

    /// <summary>Gets the options of the host that runs in a child's process.</summary>
    public NodeHostOptions? ChildHost { get; private set; }

    /// <summary>Gets the builder of an application that has no node yet.</summary>
    public WebApplicationBuilder Builder => field ??= CreateBuilder(Arguments);

    /// <summary>Gets an application with a node, which operators may see.</summary>
    public WebApplication Application => field ??= CreateApplication();

    public ValueTask<Node> StartAsync(NodeOptions options, CancellationToken cancellationToken = default)
    {
        Connect(options);
        return Node.StartAsync(options, cancellationToken);
    }

    /// <summary>Starts the node of an application, without the rest of it.</summary>
    public Task<INode> StartNodeAsync(WebApplicationBuilder builder)
    {
        builder.Services.AddNodeGroups(Connect);
        return builder.Build().Services.StartNodeAsync();
    }

    public bool IsSpawned(string[] args) => NodeHost.IsSpawned(args);

    public Task<int> RunAsync(string[] args, Func<INode, CancellationToken, ValueTask> onStart) =>
        RunAsync(args, new NodeHostOptions { OnStart = onStart });

    public async Task<int> RunAsync(string[] args, NodeHostOptions host)
    {
        if (IsSpawned(args))
        {
            ChildHost = host;
            return NodeExitCode.Success;
        }

        host.Configure += Connect;
        host.Output ??= _cluster.Output;
        return await NodeHost.RunAsync(args, host, _cluster.Stopping);
    }

    /// <summary>Creates a builder whose configuration is what the page shows. The application is visited, then
    /// stopped.</summary>
    public WebApplicationBuilder CreateBuilder(string[] args)
    {
        // A reader starts the example with "dotnet run", whose launch profile sets this environment.
        WebApplicationBuilder builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { Args = args, EnvironmentName = Environments.Development });
        foreach (Match block in Json().Matches(_cluster.Example.Text))
        {
            builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(block.Groups["text"].Value)));
        }

        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<TextWriter>(_cluster.Output);
        builder.Services.AddHostedService<ExampleVisitor>();
        return builder;
    }

    private WebApplication CreateApplication()
    {
        WebApplicationBuilder builder = CreateBuilder(Arguments);
        builder.Services.AddNodeGroups(Connect);
        builder.Services.AddAuthentication().AddBearerToken();
        builder.Services.AddAuthorizationBuilder()
            .AddPolicy("operators", policy => policy.RequireAuthenticatedUser());
        return builder.Build();
    }

    private void Connect(NodeOptions options)
    {
        _cluster.Connect(options);
        options.Processes.Launcher = new ProgramLauncher(program);
    }

    // A block below a comment is a file for eng/check-tutorial.sh, which replaces its fixed ports.
    [GeneratedRegex(@"(?<!-->\n)^```json\n(?<text>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Json();

    /// <summary>Runs the example's program again for each child, in this process.</summary>
    private sealed class ProgramLauncher(ExampleProgram program) : INodeLauncher
    {
        public async ValueTask<LaunchedNode> LaunchAsync(NodeLaunch launch, CancellationToken cancellationToken) =>
            await NodeLaunchers.InProcess(await program.RunAsChildAsync()).LaunchAsync(launch, cancellationToken);
    }
}
