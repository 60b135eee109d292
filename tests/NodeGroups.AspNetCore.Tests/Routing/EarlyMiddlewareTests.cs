using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Rewrite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Forwarded requests in applications whose middleware runs on both instances.</summary>
internal sealed class EarlyMiddlewareTests
{
    [Test]
    public async Task Refused_request_should_keep_its_buffered_body()
    {
        await using KestrelPair pair = await StartAsync(static async (http, next) =>
        {
            http.Request.EnableBuffering();
            await http.Request.Body.CopyToAsync(Stream.Null);
            http.Request.Body.Position = 0;
            await next(http);
        });
        using (await pair.Holder.Services.GetRequiredService<IHolders>().TryHoldAsync("jobs/2"))
        {
            Assert.That(await UploadAsync(), Is.EqualTo("1"));
        }

        Assert.That(await UploadAsync(), Is.EqualTo("1"));
        Assert.That(pair.Entry.Services.GetRequiredService<RoutedApp>().Started, Has.Count.EqualTo(1));

        async Task<string> UploadAsync()
        {
            using ByteArrayContent block = new(RoutedApp.Block);
            using HttpResponseMessage response = await pair.Client.PostAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/2/upload"), block);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Test]
    public async Task Response_should_arrive_if_middleware_leaves_its_buffer_in_place()
    {
        await using KestrelPair pair = await StartAsync(static async (http, next) =>
        {
            Stream original = http.Response.Body;
            using MemoryStream buffer = new();
            http.Response.Body = buffer;
            await next(http);
            buffer.Position = 0;
            await buffer.CopyToAsync(original);
        });

        Assert.That(await pair.Client.GetStringAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/name")), Is.EqualTo("holder"));
    }

    [Test]
    public async Task Holder_should_show_its_error_page_for_an_exception_before_routing()
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(static web =>
        {
            INode node = web.Services.GetRequiredService<INode>();
            web.UseExceptionHandler("/error");
            web.Use((http, next) =>
                node.Name == "holder" && http.Request.Path != "/error" ? throw new InvalidOperationException() : next(http));
            web.UseRouting();
            web.MapGet("/error", static () => "sorry");
            RoutedApp.Map(web);
        });

        using HttpResponseMessage response = await pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/1/name"));

        Assert.That((response.StatusCode, await response.Content.ReadAsStringAsync()), Is.EqualTo((HttpStatusCode.InternalServerError, "sorry")));
    }

    [Test]
    public async Task Rewritten_key_should_reach_its_holder_or_fail_with_the_cause([Values] bool isBeforeRouting)
    {
        await using KestrelPair pair = await KestrelPair.StartAsync(web =>
        {
            web.UseRewriter(new RewriteOptions().AddRewrite("^jobs/latest/name", "jobs/1/name", skipRemainingRules: true));
            RoutedApp.Map(web);
            if (isBeforeRouting)
            {
                web.UseRouting();
            }
        });

        using HttpResponseMessage response = await pair.Client.GetAsync(KestrelPair.UrlOf(pair.Entry, "/jobs/latest/name"));

        Assert.That(await response.Content.ReadAsStringAsync(), Is.EqualTo(isBeforeRouting ? "holder" : ""));
        Assert.That(
            pair.Entry.Services.GetFakeLogCollector().GetSnapshot().Count(static entry =>
                entry.Exception?.Message.Contains("UseRewriter", StringComparison.Ordinal) == true),
            Is.EqualTo(isBeforeRouting ? 0 : 1));
    }

    private static Task<KestrelPair> StartAsync(Func<HttpContext, RequestDelegate, Task> beforeRouting) => KestrelPair.StartAsync(web =>
    {
        web.Use(beforeRouting);
        web.UseRouting();
        RoutedApp.Map(web);
    });
}
