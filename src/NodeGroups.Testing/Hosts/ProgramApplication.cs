using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing;

/// <summary>Runs an application's own <c>Main</c> up to the start of its host, and takes that host over.</summary>
/// <remarks>
/// The program's call of <c>Run</c> would block the only thread of a virtual run. So the program gets a host that
/// throws <see cref="HostAbortedException"/> when it is started, as with .NET's own tools.
/// </remarks>
internal sealed class ProgramApplication
{
    /// <summary>Programs of other tests may build their hosts at the same time.</summary>
    private static readonly AsyncLocal<ProgramRun?> s_current = new();

    private readonly MethodInfo _main;
    private readonly string _name;
    private readonly string[] _arguments;
    private readonly Action<IServiceCollection>? _configure;

    /// <exception cref="ArgumentException">The assembly has no entry point.</exception>
    public ProgramApplication(Assembly program, IEnumerable<string> arguments, Action<IServiceCollection>? configure)
    {
        _name = program.GetName().Name!;
        _main = FindMain(program.EntryPoint ?? throw new ArgumentException(
            $"The assembly {_name} has no Main method. Pass a type from your application's own project, such as "
            + "Program."));
        _configure = configure;

        // The test's own arguments come last, so they take precedence. A file watcher would need its own thread.
        _arguments =
        [
            $"--applicationName={_name}",
            $"--contentRoot={AppContext.BaseDirectory}",
            $"--environment={Environments.Development}",
            "--hostBuilder:reloadConfigOnChange=false",
            .. arguments,
        ];
    }

    /// <inheritdoc cref="HostApplication"/>
    public async Task<IHost> BuildAsync(Action<IServiceCollection> addSurroundings)
    {
        // Yield, so that Main does not run under the cluster's lock, which the caller holds.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        ProgramRun run = new(services =>
        {
            _configure?.Invoke(services);
            TestServers.ReplaceKestrel(services);
            addSurroundings(services);
        });
        s_current.Value = run;
        try
        {
            using IDisposable listening = DiagnosticListener.AllListeners.Subscribe(run);
            object?[] parameters = _main.GetParameters().Length == 0 ? [] : [_arguments.Clone()];
            if (_main.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, parameters, culture: null) is Task running)
            {
                await running.ConfigureAwait(false);
            }
        }
        catch (HostAbortedException) when (run.Started is not null)
        {
            // Expected: the program has tried to start its host.
        }
        finally
        {
            await run.DisposeOthersAsync().ConfigureAwait(false);
        }

        return run.Started ?? throw new InvalidOperationException(
            $"The program {_name} ended without starting a host. Check its output for an exception that its Main "
            + "method caught.");
    }

    /// <summary>
    /// Returns the real <c>Main</c>. For an asynchronous <c>Main</c>, the entry point is a generated wrapper that
    /// blocks.
    /// </summary>
    private static MethodInfo FindMain(MethodInfo entryPoint) => entryPoint.Name != "<Main>"
        ? entryPoint
        : entryPoint.DeclaringType!.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic).First(method =>
            method.Name is "<Main>$" or "Main" && method.ReturnType.IsAssignableTo(typeof(Task))
            && method.GetParameters().Length == entryPoint.GetParameters().Length);

    /// <summary>
    /// One call of <c>Main</c>. It intercepts hosts through diagnostic events, as <c>WebApplicationFactory</c> does.
    /// </summary>
    private sealed class ProgramRun(Action<IServiceCollection> addServices) : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
    {
        private readonly List<IHost> _built = [];

        /// <summary>Gets or sets the host that the program has tried to start.</summary>
        public IHost? Started { get; set; }

        public void OnNext(DiagnosticListener value)
        {
            if (value.Name == "Microsoft.Extensions.Hosting" && s_current.Value == this)
            {
                // The builder disposes the listener, which ends this subscription.
                _ = value.Subscribe(this);
            }
        }

        public void OnNext(KeyValuePair<string, object?> value)
        {
            if (value is { Key: "HostBuilding", Value: IHostBuilder builder } && s_current.Value == this)
            {
                builder.ConfigureServices(services =>
                {
                    addServices(services);
                    Intercept(services);
                });
            }
        }

        public void OnCompleted()
        {
        }

        public void OnError(Exception error)
        {
        }

        public async Task DisposeOthersAsync()
        {
            foreach (IAsyncDisposable host in _built.Where(host => host != Started).OfType<IAsyncDisposable>())
            {
                await host.DisposeAsync().ConfigureAwait(false);
            }
        }

        private void Intercept(IServiceCollection services)
        {
            ServiceDescriptor host = services.Last(static service => service.ServiceType == typeof(IHost) && !service.IsKeyedService);
            services[services.IndexOf(host)] = ServiceDescriptor.Singleton<IHost>(provider =>
            {
                IHost inner = (IHost)host.ImplementationFactory!(provider);
                _built.Add(inner);
                return new InterceptedHost(inner, this);
            });
        }
    }

    /// <summary>
    /// The host that the program gets. It aborts the startup, and keeps the program from disposing the real host.
    /// </summary>
    private sealed class InterceptedHost(IHost inner, ProgramRun run) : IHost, IAsyncDisposable
    {
        public IServiceProvider Services => inner.Services;

        public Task StartAsync(CancellationToken cancellationToken = default)
        {
            run.Started ??= inner;
            throw new HostAbortedException(
                "The test cluster has taken over this host, and ends the program's Main method. This exception is "
                + "expected.");
        }

        public Task StopAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

        public void Dispose()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
