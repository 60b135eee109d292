using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What the page says when it has nothing to show.</summary>
public sealed class PageFailureTests
{
    [Test]
    public async Task Mapping_without_a_node_should_say_what_to_call()
    {
        await using WebApplication application = WebApplication.CreateSlimBuilder().Build();

        Assert.That(
            () => application.MapNodeGroups(), Throws.InvalidOperationException.With.Message.Contains("AddNodeGroups"));
    }

    [Test]
    [Category("Slow")]
    public async Task Member_that_does_not_answer_should_give_503_with_the_cause()
    {
        // The member stays in the view while it is cut off.
        InMemoryNetwork network = new();
        await using WebNode web = await WebNode.StartAsync(
            network,
            configure: static services => services.AddNodeGroups(static options =>
                options.Membership = options.Membership with { ProbeInterval = TimeSpan.FromMinutes(1) }));
        await using WebNode other = await WebNode.StartAsync(network, name: "other", seed: web.Node);
        await web.Node.All.WaitForMembersAsync(2);

        network.Loss = 1;
        using HttpResponseMessage answer = await web.Client.GetAsync($"/cluster/member?id={other.Node.Id}");
        network.Loss = 0;

        Assert.That(answer.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(await answer.Content.ReadAsStringAsync(), Is.Not.Empty);
    }

    [Test]
    public async Task Node_that_has_stopped_should_give_503()
    {
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork());
        await web.Node.DisposeAsync();

        using HttpResponseMessage answer = await web.Client.GetAsync("/cluster/state");

        Assert.That(answer.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(await answer.Content.ReadAsStringAsync(), Is.EqualTo("The application's node is not running."));
    }

    [Test]
    public async Task Page_should_serve_the_script_that_finds_its_files_behind_a_proxy()
    {
        await using WebNode web = await WebNode.StartAsync(new InMemoryNetwork());

        using HttpResponseMessage answer = await web.Client.GetAsync("/cluster?relocate");

        Assert.That(answer.Content.Headers.ContentType?.MediaType, Is.EqualTo("text/javascript"));
    }
}
