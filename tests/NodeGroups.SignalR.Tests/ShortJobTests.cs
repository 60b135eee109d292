using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.SignalR.Tests;

/// <summary>Sends at the end of a process.</summary>
internal sealed class ShortJobTests
{
    [Test]
    public async Task Job_that_only_disposes_its_host_should_deliver_all()
    {
        await using Farm farm = await new Farm().StartManyAsync(1);
        Client client = await farm.ConnectAsync(farm[0]);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(options => options.Seeds.Add(farm[0].Node.Address)).AddSignalR().AddNodeGroups();
        string[] texts = [.. Enumerable.Range(0, 20).Select(static i => $"{i}")];

        using (IHost job = builder.Build())
        {
            await job.StartAsync();
            foreach (string text in texts.Append(Client.End))
            {
                await job.Services.GetRequiredService<IHubContext<ChatHub>>().Clients.All.SendAsync("Say", text);
            }
        }

        Assert.That(await client.ReadToEndAsync(), Is.EqualTo(texts));
    }

    [Test]
    public async Task Send_after_the_stop_should_cause_a_warning()
    {
        await using Farm farm = await new Farm().StartManyAsync(2);
        Task sending = Task.CompletedTask;
        farm[0].App.Lifetime.ApplicationStopped.Register(() => sending = farm[0].Clients.All.SendAsync("Say"));

        await farm[0].App.StopAsync();
        await sending;

        Assert.That(farm[0].Events, Does.Contain(1825));
    }
}
