namespace NodeGroups.Benchmarks.Day;

/// <summary>Clients who each send one request more than the rate limit admits. None may be refused before that, and without trouble,
/// that one has to be.</summary>
internal sealed class LimitedClients(Browser browser, Journal journal)
{
    /// <summary>After this wait for the owner of a count, an instance decides alone.</summary>
    private static readonly TimeSpan s_ownerTimeout = TimeSpan.FromMilliseconds(250);

    private readonly Subjects<Client> _clients = new(journal, rest: TimeSpan.FromSeconds(0.2), id => new Client(id, journal.Now, 0, false));

    public async Task RequestAsync(TimeSpan due)
    {
        Client client = _clients.Take();
        if (await browser.GetAsync($"/search?client={client.Id}", due) is not { } answer)
        {
            return;
        }

        bool hasWaited = client.HasWaited || answer.Sample.End - due >= s_ownerTimeout;
        if (client.Requests < ShopServices.PermitLimit)
        {
            if (answer.IsRefused)
            {
                journal.Report($"The instance at the port {answer.Port} refuses a client after {client.Requests} requests.");
            }

            _clients.Return(client with { Requests = client.Requests + 1, HasWaited = hasWaited });
        }
        else if (!answer.IsRefused && !hasWaited && !journal.WasAnyImpaired(client.Start, journal.Now))
        {
            journal.Report($"The instance at the port {answer.Port} admits a client beyond its limit.");
        }
    }

    private sealed record Client(int Id, TimeSpan Start, int Requests, bool HasWaited);
}
