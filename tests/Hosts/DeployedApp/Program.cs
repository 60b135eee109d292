// The application of the trial "deployments". It uses messages, a channel, values, a job, a hub and a cache, and
// prints what it does and sees. The trial judges that.
//   --Database FOLDER    a folder of all instances
//   --Rounds N           stops by itself after so many rounds of its load, as a short job does
using NodeGroups;
using NodeGroups.DeployedApp;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddHealthChecks().AddNodeGroups();
builder.Services.AddSignalR().AddNodeGroups();
builder.Services.AddHybridCache().AddNodeGroups();
builder.Services.AddHostedServiceOnOne<Job>("job");
builder.Services.AddSingleton<Database>().AddSingleton<Reader>().AddSingleton<Writer>();

await using WebApplication app = builder.Build();
app.MapHealthChecks("/health/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapHub<NewsHub>(NewsHub.Path);
await app.StartAsync();

CancellationToken stopping = app.Lifetime.ApplicationStopping;
stopping.Register(() => Journal.Write("stopping"));
Reader reader = app.Services.GetRequiredService<Reader>();
Task reading = reader.RunAsync(stopping);
await reader.ConnectAsync(app.Urls.Single());
await app.Services.GetRequiredService<Writer>().RunAsync(app.Configuration.GetValue("Rounds", int.MaxValue), stopping);
await app.StopAsync();
await reading;
