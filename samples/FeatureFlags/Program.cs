// Switches a feature on and off in all instances of a web application, also in one that starts later:
// docs/shared-configuration.md. Expected output:
//   At first, web-1 shows the old checkout.
//   With the flag, web-1 shows the new checkout.
//   From its first request on, web-2 shows the new checkout.
//   Without the flag, web-1 shows the old checkout.
//   Without the flag, web-2 shows the old checkout.
using System.Text.Json;
using Microsoft.FeatureManagement;
using NodeGroups;
using NodeGroups.Values;

// This is the whole application.
static WebApplication CreateShop(string[] args)
{
    WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
    builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
    builder.AddSharedConfiguration("FeatureManagement");
    builder.Services.AddFeatureManagement();

    WebApplication shop = builder.Build();
    shop.MapGet("/", async (IFeatureManager features, INode node) => await features.IsEnabledAsync("Beta")
        ? $"{node.Name} shows the new checkout."
        : $"{node.Name} shows the old checkout.");
    return shop;
}

// With arguments, this process is one instance of the shop.
if (args.Length > 0)
{
    await CreateShop(args).RunAsync();
    return;
}

// Without, it is a demonstration with two instances and an operator.
using HttpClient browser = new();
await using Node admin = await Node.StartAsync(new NodeOptions { Name = "admin" });
ISharedValues<JsonElement> settings = await admin.All.GetValuesAsync(SharedConfiguration.Map);

await using WebApplication web1 = await StartShopAsync("web-1");
Console.WriteLine($"At first, {await VisitAsync(web1)}");

await settings.SetAsync("FeatureManagement:Beta", JsonElement.Parse("true"));
Console.WriteLine($"With the flag, {await VisitUntilAsync(web1, "new")}");

await using WebApplication web2 = await StartShopAsync("web-2");
Console.WriteLine($"From its first request on, {await VisitAsync(web2)}");

await settings.RemoveAsync("FeatureManagement:Beta");
Console.WriteLine($"Without the flag, {await VisitUntilAsync(web1, "old")}");
Console.WriteLine($"Without the flag, {await VisitUntilAsync(web2, "old")}");

async Task<WebApplication> StartShopAsync(string name)
{
    WebApplication shop = CreateShop(
    [
        "--urls=http://127.0.0.1:0",
        "--Logging:LogLevel:Default=Error",
        $"--NodeGroups:Name={name}",
        $"--NodeGroups:Seeds={admin.Address}",
    ]);
    await shop.StartAsync();
    return shop;
}

Task<string> VisitAsync(WebApplication shop) => browser.GetStringAsync(shop.Urls.First());

// A change needs a moment to reach an instance.
async Task<string> VisitUntilAsync(WebApplication shop, string word)
{
    string page;
    while (!(page = await VisitAsync(shop)).Contains(word))
    {
        await Task.Delay(10);
    }

    return page;
}
