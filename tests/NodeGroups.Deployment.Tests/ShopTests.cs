using System.Diagnostics;
using System.Net;
using NodeGroups.AspNetCore.Tests;
using NodeGroups.Harness;
using NodeGroups.Trials;

namespace NodeGroups.Deployment.Tests;

/// <summary>Three processes of the sample, which start together with the settings of the systemd unit.</summary>
[Category("Slow")]
public sealed class ShopTests
{
    private const string Listening = "Now listening on: ";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-");
    private readonly HttpClient _http = ShopBrowser.CreateClient();
    private readonly List<RunningProgram> _programs = [];
    private Uri[] _sites = [];

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "nodegroups"), ClusterSecurity.CreateKey());

        // While the test holds the lock, all find the key ring empty.
        await using (File.Create(Path.Combine(_folder.CreateSubdirectory("orders/keys").FullName, "first-key.lock")))
        {
            _programs.AddRange(SystemdUnit.Instances.Select(Launch));
            await Task.WhenAll(_programs.Select(static program => ExpectLineAsync(program, "makes the first key")));
        }

        _sites = await Task.WhenAll(_programs.Select(static async program =>
            new Uri((await ExpectLineAsync(program, Listening)).Split(Listening)[1])));
    }

    [OneTimeTearDown]
    public void End()
    {
        _programs.ForEach(static program => program.Dispose());
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    [Test]
    public void Instances_that_start_together_should_make_one_key() =>
        Assert.That(_folder.GetFiles("key-*.xml", SearchOption.AllDirectories), Has.Length.EqualTo(1));

    [Test]
    public async Task Sign_out_should_end_a_copy_of_the_cookie_on_every_instance()
    {
        ShopBrowser ada = await SignInAsync(_sites[0]);
        ShopBrowser copy = ada.Copy();
        Assert.That(await FindUsersAsync(copy), Is.All.EqualTo("ada"));

        await ada.SignOutAsync(_sites[1]);

        Assert.That(await FindUsersAsync(copy), Is.All.Null);
    }

    [Test]
    public async Task Sign_out_should_need_the_token_of_its_form()
    {
        ShopBrowser withoutPage = (await SignInAsync(_sites[0])).Copy();

        await ExpectRefusalAsync(withoutPage.SignOutAsync(_sites[0]), HttpStatusCode.BadRequest);
    }

    [Test]
    public async Task Customer_should_not_see_the_live_page()
    {
        ShopBrowser ada = await SignInAsync(_sites[0]);

        await ExpectRefusalAsync(ada.GetAsync(_sites[0], "/cluster/state"), HttpStatusCode.Unauthorized);
    }

    [Test]
    public async Task Proxy_should_spread_the_requests_of_one_basket_over_all_instances()
    {
        string configuration = Repository.Read($"{Sample.Folder}/nginx.systemd.conf")
            .Replace("listen 127.0.0.1:8080;", "listen 80;", StringComparison.Ordinal);
        foreach ((string port, Uri site) in SystemdUnit.Instances.Zip(_sites))
        {
            configuration = configuration.Replace($"127.0.0.1:{port} ", $"{site.Authority} ", StringComparison.Ordinal);
        }

        await using Nginx proxy = await Nginx.StartServerAsync(configuration);
        ShopBrowser ada = await SignInAsync(proxy.Address);
        string[] items = ["tea", "milk", "rice"];
        foreach (string item in items)
        {
            await ada.AddAsync(proxy.Address, item);
        }

        Assert.That((await ada.OpenAsync(proxy.Address)).Basket, Is.EqualTo(items));
        HashSet<string> greetings = [];
        foreach (Uri _ in _sites)
        {
            greetings.Add((await ada.GetAsync(proxy.Address, "/")).Split(' ')[^1]);
        }

        Assert.That(greetings, Is.EquivalentTo(SystemdUnit.Instances.Select(static port => $"orders-{port}")));
    }

    private static Task ExpectRefusalAsync(Task request, HttpStatusCode status) => Assert.ThatAsync(
        () => request, Throws.TypeOf<HttpRequestException>().With.Property(nameof(HttpRequestException.StatusCode)).EqualTo(status));

    /// <summary>Reads up to a line with a text, which must not come after the start.</summary>
    private static async Task<string> ExpectLineAsync(RunningProgram program, string text)
    {
        string? line = await program.WaitForLineAsync(
            line => line.Contains(text, StringComparison.Ordinal) || line.Contains(Listening, StringComparison.Ordinal));
        Assert.That(line, Does.Contain(text), string.Join('\n', program.Lines));
        return line!;
    }

    private RunningProgram Launch(string port)
    {
        // Without the minimum, they could be ready a moment before they have met.
        ProcessStartInfo start = new BuiltProgram("Deployment").Prepare(["--urls=http://127.0.0.1:0", "--NodeGroups:MinimumMembers=3"]);
        foreach ((string name, string value) in SystemdUnit.GetEnvironment(port, _folder.FullName))
        {
            start.Environment[name] = value;
        }

        return new RunningProgram(start);
    }

    private async Task<ShopBrowser> SignInAsync(Uri site)
    {
        ShopBrowser browser = new(_http);
        await browser.OpenAsync(site);
        await browser.SignInAsync(site, "ada");
        await browser.OpenAsync(site);
        return browser;
    }

    private Task<string?[]> FindUsersAsync(ShopBrowser browser) =>
        Task.WhenAll(_sites.Select(async site => (await browser.Copy().OpenAsync(site)).User));
}
