using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Caching;

namespace NodeGroups.AspNetCore.Tests;

internal sealed class EarlySessionCommitTests
{
    [TestCase(1, ExpectedResult = "Stored: 1", TestName = "Session_should_be_stored_before_the_response_starts")]
    [TestCase(CacheLimits.ValueBytes + 1, ExpectedResult = "Stored: 0", TestName = "Failed_commit_should_not_fail_the_response")]
    public async Task<string> RequestPageAsync(int sessionBytes)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Services.AddNodeGroups(static _ => { }).AddNodeGroupsDistributedCache().AddSession();
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        await using WebApplication application = builder.Build();
        application.UseSession().Run(async context =>
        {
            context.Session.Set("cart", new byte[sessionBytes]);
            await context.Response.StartAsync();
            int entries = context.RequestServices.GetRequiredService<CacheStarter>().Figures.Entries;
            await context.Response.WriteAsync($"Stored: {entries}");
        });
        await application.StartAsync();

        using HttpClient client = application.GetTestClient();
        return await client.GetStringAsync("/");
    }
}
