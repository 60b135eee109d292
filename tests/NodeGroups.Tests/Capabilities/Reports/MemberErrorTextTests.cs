using System.Text.Json;

namespace NodeGroups.Tests;

/// <summary>The error texts in a status, which a member of any version may have written.</summary>
internal sealed class MemberErrorTextTests
{
    [Test]
    public void Errors_of_services_and_schedules_should_be_printable()
    {
        ServiceStatus? service = JsonSerializer.Deserialize<ServiceStatus>(
            """{"Group":"all","Service":"test","IsActive":false,"Error":"a\u001b\nb"}""");
        ScheduleStatus? schedule = JsonSerializer.Deserialize<ScheduleStatus>("""{"LastError":"a\u001b\nb"}""");

        Assert.That(new[] { service!.Error, schedule!.LastError }, Is.All.EqualTo("a\ufffd\ufffdb"));
    }
}
