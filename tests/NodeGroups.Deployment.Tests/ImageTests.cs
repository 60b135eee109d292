using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using NodeGroups.Harness;

namespace NodeGroups.Deployment.Tests;

/// <summary>Does what the Dockerfile says, without Docker: copies the sample and the packages into an empty
/// folder, publishes there, and starts the program.</summary>
[Category("Slow")]
[Category("ReleaseCheck")] // It compiles the library again, which takes too long for CI.
public sealed class ImageTests
{
    private const string Listening = "Now listening on: ";
    private static readonly TimeSpan s_publishLimit = TimeSpan.FromMinutes(20);
    private readonly string _folder = Directory.CreateTempSubdirectory("nodegroups-").FullName;

    private string Application => Path.Combine(_folder, "app");

    private string EntryPoint =>
        Path.Combine(Application, string.Concat(Dockerfile.Image("ENTRYPOINT").Single()[1..]).Trim('"', ']'));

    [OneTimeSetUp]
    public async Task PublishAsync()
    {
        string source = Directory.CreateDirectory(Path.Combine(_folder, "source")).FullName;
        foreach (string file in Directory.GetFiles(Repository.Full(Sample.Folder)))
        {
            File.Copy(file, Path.Combine(source, Path.GetFileName(file)));
        }

        string[] pack = ["pack", "src/Packages.slnf", "-c", "Release", "-o", Path.Combine(source, "packages")];
        await BuildAsync(new ProcessStartInfo("dotnet", pack) { WorkingDirectory = Repository.Root });

        string[] command = Dockerfile.Build("RUN").Single();
        string output = Dockerfile.Image("COPY").Single()[1];
        IEnumerable<string> arguments = command[1..].Select(word => word == output ? Application : word);
        await BuildAsync(new ProcessStartInfo(command[0], arguments)
        {
            WorkingDirectory = source,

            // The user's cache could have older packages with the same version.
            Environment = { ["NUGET_PACKAGES"] = Path.Combine(_folder, "cache") },
        });
    }

    [OneTimeTearDown]
    public void Delete() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void Entry_point_should_be_published() => Assert.That(EntryPoint, Does.Exist);

    [Test]
    public void Image_should_not_run_as_root() =>
        Assert.That(Dockerfile.Image("USER").Single(), Is.EqualTo(new[] { "$APP_UID" }));

    [Test]
    public Task Program_should_answer_the_probes_of_the_manifest() => BrowseAsync([], async http =>
    {
        string[] paths =
        [
            Sample.Container.StartupProbe.HttpGet.Path, Sample.Container.ReadinessProbe.HttpGet.Path,
            Sample.Container.LivenessProbe.HttpGet.Path,
        ];
        foreach (string path in paths)
        {
            using HttpResponseMessage answer = await http.GetAsync(path);
            Assert.That(answer.StatusCode, Is.EqualTo(HttpStatusCode.OK), path);
        }
    });

    [TestCase("right", "right", HttpStatusCode.OK)]
    [TestCase("right", "wrong", HttpStatusCode.Unauthorized)]
    [TestCase("", "", HttpStatusCode.Unauthorized)]
    public Task Live_page_should_need_the_password(string password, string sent, HttpStatusCode status) =>
        BrowseAsync([$"--OperatorPassword={password}"], async http =>
        {
            using HttpResponseMessage anonymous = await http.GetAsync("/cluster/");
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
                "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"operator:{sent}")));
            using HttpResponseMessage answer = await http.GetAsync("/cluster/");

            Assert.That((anonymous.StatusCode, answer.StatusCode), Is.EqualTo((HttpStatusCode.Unauthorized, status)));
        });

    [TestCase("--NodeGroups:JoinTimeout=00:00:00.2", NodeExitCode.JoinFailed)]
    [TestCase("--NodeGroups:Listen=SEED", NodeExitCode.AddressUnavailable)]
    [TestCase("--NodeGroups:Security:Key=", NodeExitCode.Usage)]
    [TestCase("--NodeGroups:DataFolder=Deployment.dll", NodeExitCode.DataFolderUnavailable)]
    [TestCase("--contentRoot=missing", NodeExitCode.Failure)]
    public async Task Failed_start_should_end_with_an_exit_code(string argument, int exitCode)
    {
        using TcpListener seed = ListenSilently();
        string address = $"{seed.LocalEndpoint}";
        await RunAsync(
            [$"--NodeGroups:Seeds={address}", argument.Replace("SEED", address, StringComparison.Ordinal)],
            async program => Assert.That(await AwaitExitAsync(program), Is.EqualTo(exitCode)));
    }

    [TestCase("2>/dev/full")]
    [TestCase("2>&-")]
    [Platform("Linux")]
    public async Task Failed_start_should_keep_its_exit_code_when_the_error_cannot_be_written(string redirection)
    {
        string command = $"exec dotnet \"$0\" --NodeGroups:Security:Key= >/dev/null {redirection}";
        using Process program = OwnedProcess.Launch(
            new ProcessStartInfo("sh", ["-c", command, EntryPoint]) { WorkingDirectory = Application });

        await program.WaitForExitAsync();

        Assert.That(program.ExitCode, Is.EqualTo(NodeExitCode.Usage));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "Windows has no SIGTERM.")]
    public async Task Program_that_is_stopped_while_it_joins_should_end_in_order()
    {
        using TcpListener seed = ListenSilently();
        await RunAsync([$"--NodeGroups:Seeds={seed.LocalEndpoint}"], async program =>
        {
            using Socket joining = await seed.AcceptSocketAsync();
            ProcessSignals.Terminate(program.Id);

            Assert.That(await AwaitExitAsync(program), Is.EqualTo(NodeExitCode.Success));
        });
    }

    private static async Task BuildAsync(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;

        // No process may be left when the command has ended.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["UseSharedCompilation"] = "false";
        using CancellationTokenSource limit = new(s_publishLimit);
        using Process build = OwnedProcess.Launch(start);
        await using CancellationTokenRegistration end = limit.Token.Register(() => build.Kill(entireProcessTree: true));
        string log = await build.StandardOutput.ReadToEndAsync(CancellationToken.None);
        await build.WaitForExitAsync(CancellationToken.None);
        Assert.That(build.ExitCode, Is.Zero, log);
    }

    private static TcpListener ListenSilently()
    {
        TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    private static async Task<int> AwaitExitAsync(Process program)
    {
        await Task.WhenAll(program.StandardOutput.ReadToEndAsync(), program.StandardError.ReadToEndAsync());
        await program.WaitForExitAsync();
        return program.ExitCode;
    }

    private Task BrowseAsync(string[] args, Func<HttpClient, Task> browse) => RunAsync(args, async program =>
    {
        string? line = "";
        while (line?.Contains(Listening, StringComparison.Ordinal) == false)
        {
            line = await program.StandardOutput.ReadLineAsync();
        }

        Assert.That(line, Is.Not.Null, "The program has ended.");
        using HttpClient http = new()
        {
            BaseAddress = new Uri(line![(line!.IndexOf(Listening, StringComparison.Ordinal) + Listening.Length)..]),
        };
        await browse(http);
    });

    private async Task RunAsync(string[] args, Func<Process, Task> use)
    {
        ProcessStartInfo start = new("dotnet", [EntryPoint, .. args])
        {
            WorkingDirectory = Application,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["ASPNETCORE_URLS"] = "http://127.0.0.1:0" },
        };
        using Process program = OwnedProcess.Launch(start);
        await use(program);
    }
}
