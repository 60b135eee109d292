using k8s.Models;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Deployment.Tests;

/// <summary>The Kubernetes manifest has only known fields, and its parts agree with each other, with the Dockerfile and
/// with the options that it sets.</summary>
public sealed class KubernetesTests
{
    private static readonly string s_keyFolder = Directory.CreateTempSubdirectory("nodegroups-").FullName;

    private static V1PodSpec Pod => Sample.Set.Spec.Template.Spec;

    private static V1Service Headless => Sample.Manifest.OfType<V1Service>()
        .Single(service => service.Metadata.Name == Sample.Set.Spec.ServiceName);

    private static V1Service Web => Sample.Manifest.OfType<V1Service>().Single(service => service != Headless);

    private static V1VolumeMount KeyMount => Sample.Container.VolumeMounts.Single(mount => mount.Name == "key");

    [OneTimeSetUp]
    public void CreateKey() => File.WriteAllText(Path.Combine(s_keyFolder, "key"), ClusterSecurity.CreateKey());

    [OneTimeTearDown]
    public void DeleteKey() => Directory.Delete(s_keyFolder, recursive: true);

    [Test]
    public async Task Nodes_should_find_each_other_before_they_are_ready()
    {
        NodeOptions options = await ReadOptionsAsync();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Headless.Spec.ClusterIP, Is.EqualTo("None"));
            Assert.That(Headless.Spec.PublishNotReadyAddresses, Is.True);
            Assert.That(Sample.Set.Spec.PodManagementPolicy, Is.EqualTo("Parallel"));
            Assert.That(
                options.Seeds, Is.EqualTo(new[] { new NodeAddress(Headless.Metadata.Name, options.Listen.Port) }));
            Assert.That(Headless.Spec.Ports.Single().Port, Is.EqualTo(options.Listen.Port));
        }
    }

    [Test]
    public void Every_selector_should_find_the_pods()
    {
        IDictionary<string, string> labels = Sample.Set.Spec.Template.Metadata.Labels;
        IEnumerable<IDictionary<string, string>> selectors =
        [
            Sample.Set.Spec.Selector.MatchLabels,
            .. Sample.Manifest.OfType<V1Service>().Select(service => service.Spec.Selector),
            .. Sample.Manifest.OfType<V1PodDisruptionBudget>().Select(budget => budget.Spec.Selector.MatchLabels),
            .. Pod.TopologySpreadConstraints.Select(spread => spread.LabelSelector.MatchLabels),
        ];

        Assert.That(selectors, Has.Exactly(5).EqualTo(labels));
    }

    /// <summary>Sessions are only in memory. Without a constraint, the scheduler puts all pods on the emptiest machine.
    /// </summary>
    [Test]
    public void Pods_should_spread_over_the_machines_and_still_start_on_a_single_one()
    {
        V1TopologySpreadConstraint? spread = Pod.TopologySpreadConstraints?
            .SingleOrDefault(constraint => constraint.TopologyKey == "kubernetes.io/hostname");

        Assert.That(spread, Is.Not.Null);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(spread.MaxSkew, Is.EqualTo(1));
            Assert.That(spread.WhenUnsatisfiable, Is.EqualTo("ScheduleAnyway"), "A full machine blocks no pod.");
            Assert.That(Pod.Affinity, Is.Null, "No other rule draws the pods together.");
            Assert.That(Pod.NodeName, Is.Null);
        }
    }

    [Test]
    public async Task More_than_half_of_the_nodes_should_be_up_before_one_is_ready()
    {
        int replicas = Sample.Set.Spec.Replicas!.Value;
        int minimum = (await ReadOptionsAsync()).MinimumMembers;
        int unavailable = int.Parse(
            Sample.Manifest.OfType<V1PodDisruptionBudget>().Single().Spec.MaxUnavailable);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(minimum, Is.GreaterThan(replicas / 2));
            Assert.That(replicas - unavailable, Is.AtLeast(minimum), "A drained machine leaves enough.");
        }
    }

    /// <summary>Kubernetes always pulls an image without a tag, or with the tag latest.</summary>
    [Test]
    public void Image_should_have_the_tag_that_the_Dockerfile_builds()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Sample.Container.Image, Does.Contain(":").And.Not.EndWith(":latest"));
            Assert.That(Repository.Read($"{Sample.Folder}/Dockerfile"), Does.Contain($"-t {Sample.Container.Image} "));
        }
    }

    [Test]
    public async Task Ports_should_be_those_of_the_image()
    {
        int[] ports = [.. Sample.Container.Ports.Select(port => port.ContainerPort)];
        string http = $"ASPNETCORE_HTTP_PORTS={PortNamed("http")}";

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Dockerfile.Image("EXPOSE").Single().Select(int.Parse), Is.EquivalentTo(ports));
            Assert.That(Dockerfile.Image("ENV").Single(), Is.EqualTo(new[] { http }));
            Assert.That(PortNamed("nodes"), Is.EqualTo((await ReadOptionsAsync()).Listen.Port));
            Assert.That(Web.Spec.Ports.Single().TargetPort.Value, Is.EqualTo("http"));
        }
    }

    [Test]
    public async Task Start_and_stop_should_have_the_time_that_they_may_take()
    {
        V1Probe startup = Sample.Container.StartupProbe;
        TimeSpan start = TimeSpan.FromSeconds(startup.PeriodSeconds!.Value * startup.FailureThreshold!.Value);
        TimeSpan stop = TimeSpan.FromSeconds(Sample.Container.Lifecycle.PreStop.Sleep.Seconds)
            + new HostOptions().ShutdownTimeout;
        TimeSpan margin = TimeSpan.FromSeconds(10);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(start, Is.AtLeast((await ReadOptionsAsync()).JoinTimeout + margin));
            Assert.That(
                TimeSpan.FromSeconds(Pod.TerminationGracePeriodSeconds!.Value), Is.AtLeast(stop + margin));
        }
    }

    [Test]
    public void Key_should_be_a_file_that_can_change_and_only_the_group_reads()
    {
        V1VolumeMount mount = KeyMount;
        V1Volume volume = Pod.Volumes.Single(one => one.Secret is not null);
        UnixFileMode mode = (UnixFileMode)volume.Secret.DefaultMode!.Value;

        using (Assert.EnterMultipleScope())
        {
            Assert.That(mount.Name, Is.EqualTo(volume.Name));
            Assert.That(mount.SubPath, Is.Null, "Such a file never changes.");
            Assert.That(mode, Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.GroupRead));
            Assert.That(Pod.SecurityContext.FsGroup, Is.Not.Null);
        }
    }

    [Test]
    public async Task Every_pod_should_have_a_volume_of_its_own_for_its_data_folder()
    {
        string claim = Sample.Set.Spec.VolumeClaimTemplates.Single().Metadata.Name;

        Assert.That(
            (await ReadOptionsAsync()).DataFolder,
            Is.EqualTo(Sample.Container.VolumeMounts.Single(mount => mount.Name == claim).MountPath));
    }

    [Test]
    public void All_pods_should_share_the_volume_of_the_key_ring()
    {
        V1PersistentVolumeClaim claim = Sample.Manifest.OfType<V1PersistentVolumeClaim>().Single();
        V1Volume volume = Pod.Volumes.Single(one => one.PersistentVolumeClaim?.ClaimName == claim.Metadata.Name);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(claim.Spec.AccessModes, Is.EqualTo(["ReadWriteMany"]));
            Assert.That(
                Sample.Container.Env.Single(variable => variable.Name == "KeyRingFolder").Value,
                Does.StartWith($"{Sample.Container.VolumeMounts.Single(mount => mount.Name == volume.Name).MountPath}/"));
        }
    }

    /// <summary>Data Protection writes each new key to /tmp first, which can be months after the deployment.</summary>
    [Test]
    public async Task Every_folder_that_a_pod_writes_should_be_on_a_writable_volume()
    {
        string?[] folders =
        [
            "/tmp",
            (await ReadOptionsAsync()).DataFolder,
            Sample.Container.Env.Single(variable => variable.Name == "KeyRingFolder").Value,
        ];
        string[] writable =
        [
            .. from mount in Sample.Container.VolumeMounts
               where mount.ReadOnlyProperty != true
               select $"{mount.MountPath}/",
        ];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(Sample.Container.SecurityContext.ReadOnlyRootFilesystem, Is.True);
            foreach (string? folder in folders)
            {
                Assert.That(writable.Any(path => $"{folder}/".StartsWith(path, StringComparison.Ordinal)), folder);
            }
        }
    }

    private static int PortNamed(string name) =>
        Sample.Container.Ports.Single(port => port.Name == name).ContainerPort;

    private static Task<NodeOptions> ReadOptionsAsync()
    {
        string mounted = KeyMount.MountPath;
        return Sample.ReadOptionsAsync(Sample.Container.Env.Select(variable => (
            variable.Name,
            variable.ValueFrom is null
                ? variable.Value.Replace(mounted, s_keyFolder, StringComparison.Ordinal)
                : "orders-0")));
    }
}
