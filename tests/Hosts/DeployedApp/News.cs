namespace NodeGroups.DeployedApp;

/// <summary>What an instance sends in one round.</summary>
internal sealed record News(string Sender, int Number, string Padding)
{
    public static Topic<News> Topic { get; } = NodeGroups.Topic.Create<News>("news");
}
