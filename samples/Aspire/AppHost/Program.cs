// Runs three replicas of one project as one encrypted cluster. All of them get the same settings.
using Microsoft.Extensions.Configuration;
using NodeGroups;

IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);

IResourceBuilder<ParameterResource> key = builder.AddParameter("cluster-key", ClusterSecurity.CreateKey(), secret: true);
DirectoryInfo seeds = Directory.CreateTempSubdirectory("shop-seeds");

IResourceBuilder<ProjectResource> shop = builder.AddProject<Projects.Shop>("shop", launchProfileName: null)
    .WithHttpEndpoint(builder.Configuration.GetValue<int?>("Port"))
    .WithReplicas(3)
    .WithEnvironment("NODEGROUPS_KEY", key)
    .WithEnvironment("NodeGroups__SeedsFolder", seeds.FullName);

// The live page has no authorization, so it answers only in Development. A published application stays in Production.
if (builder.ExecutionContext.IsRunMode)
{
    shop.WithEnvironment("ASPNETCORE_ENVIRONMENT", "Development");
}

await builder.Build().RunAsync();
seeds.Delete(recursive: true);
