using System.Text.Json;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Carriers;

/// <summary>A participant in a process of its own. Disposing kills it.</summary>
internal sealed class ParticipantProcess(RunningProgram program, CancellationToken cancellationToken)
    : IParticipant, IDisposable
{
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromMinutes(5);

    /// <returns>The address that further participants contact.</returns>
    public Task<string> SetUpAsync(ParticipantSetup setup) => RequestAsync<string>(setup);

    public Task OpenAsync(int participants, bool isSender) => RequestAsync<bool>(new Order(participants, isSender));

    public Task<Sent> SendAsync(Series series) => RequestAsync<Sent>(new Order(Send: series));

    public Task<Received> ReceiveAsync(long total) => RequestAsync<Received>(new Order(Receive: total));

    public Task<Usage> GetUsageAsync() => RequestAsync<Usage>(new Order());

    public void Freeze() => program.Freeze();

    public void Dispose() => program.Dispose();

    private async Task<T> RequestAsync<T>(object request)
    {
        await program.Input.WriteLineAsync(JsonSerializer.Serialize(request));
        string? answer = await program.ReadLineAsync().WaitAsync(s_answerTimeout, cancellationToken);
        return JsonSerializer.Deserialize<T>(answer ?? throw new IOException("A participant has ended."))!;
    }
}
