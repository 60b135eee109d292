using System.Text;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>The reply to a tool's write tells why the application does not apply it.</summary>
internal sealed class SettingHintTests
{
    [Test]
    public async Task Reply_should_explain_a_change_that_does_not_apply()
    {
        await using SharedApplication application = new();
        application.AddLimits();
        await application.StartAsync();
        INode node = application.Services.GetRequiredService<NodeStarter>().Running;

        Assert.That(await WriteAsync("Limits:Max", "50"), Is.Null);
        Assert.That(application.Current.Max, Is.EqualTo(50));
        Assert.That(await WriteAsync("Limits:Min", "20"), Is.Null);
        Assert.That(await WriteAsync("Limits:Max", "5"), Does.Contain("rejects the change").And.Contain("above"));
        Assert.That(await WriteAsync("Limits:Max", null), Does.Contain("Min is above Max."));
        Assert.That(
            await WriteAsync("Limts:Max", "5"),
            Is.EqualTo("The application ignores 'Limts:Max', because it shares only these sections: Limits, Mark."));
        Assert.That(await WriteAsync("Limts:Max", "5", map: "other"), Is.Null);
        Assert.That(await WriteAsync("Limts:Max", null), Is.Null);

        async Task<string?> WriteAsync(string key, string? json, string map = "configuration")
        {
            ValueEdit edit = new(GroupName.All, map, key, json is null ? null : Encoding.UTF8.GetBytes(json));
            return (await node.CallAsync(node.Address, ValueToolMethods.Write, edit)).SettingProblem;
        }
    }
}
