namespace NodeGroups.Benchmarks.Day;

/// <summary>Users who look at their baskets, and add to them in every fourth request. Any instance has to show the last confirmed count.</summary>
internal sealed class SessionUsers(Browser browser, Journal journal)
{
    private readonly Subjects<Basket> _users = new(journal, rest: TimeSpan.FromSeconds(0.2), static _ => new Basket(Cookie: null, Items: 0));

    public async Task RequestAsync(TimeSpan due)
    {
        Basket basket = _users.Take();
        bool adds = basket.Cookie is null || Random.Shared.Next(4) == 0;
        Answer? answer = await browser.GetAsync($"/basket?adds={adds}", due, basket.Cookie);
        if (answer is null)
        {
            // An addition that has failed can still overwrite a later one, with any cache. So its user leaves.
            if (!adds)
            {
                _users.Return(basket);
            }

            return;
        }

        long expected = basket.Items + (adds ? 1 : 0);
        if (answer.Number != expected)
        {
            journal.Report($"The instance at the port {answer.Port} shows {answer.Number} items in a basket of {expected}.");
        }

        _users.Return(new Basket(answer.Cookie, answer.Number));
    }

    private sealed record Basket(string? Cookie, long Items);
}
