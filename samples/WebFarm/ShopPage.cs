using Microsoft.AspNetCore.Antiforgery;
using NodeGroups;
using static System.Net.WebUtility;

namespace WebFarm;

/// <summary>The shop's one page.</summary>
internal static class ShopPage
{
    /// <summary>A minimal SignalR client. Its negotiation and its WebSocket can reach different instances.</summary>
    private const string Script = """
        async function listen() {
          const negotiation = await fetch('/news/negotiate?negotiateVersion=1', { method: 'POST' })
            .then(response => response.json()).catch(() => ({}));
          const socket = new WebSocket(`${location.origin.replace('http', 'ws')}/news?id=${negotiation.connectionToken}`);
          socket.onopen = () => socket.send('{"protocol":"json","version":1}\x1e');
          socket.onclose = () => setTimeout(listen, 1000);
          socket.onmessage = event => {
            for (const message of event.data.split('\x1e').filter(Boolean).map(text => JSON.parse(text))) {
              const news = document.getElementById('news');
              news.textContent = message.arguments?.[0] ?? (news.textContent || 'Orders will appear here.');
            }
          };
        }
        listen();
        """;

    public static IResult Render(
        HttpContext http, string? basket, string? orderId, string? notice, int orders, bool hasFreeShipping)
    {
        INode node = http.RequestServices.GetRequiredService<INode>();
        AntiforgeryTokenSet tokens = http.RequestServices.GetRequiredService<IAntiforgery>().GetAndStoreTokens(http);
        string forms = http.User.Identity?.Name is { } name
            ? $"""
                <p>Signed in as {HtmlEncode(name)}. Basket: {HtmlEncode(basket ?? "empty")}</p>
                {Form("/basket", "Item", "Add")}
                {(basket is null ? "" : Form("/order", "Address", "Order"))}
                """
            : Form("/sign-in", "Name", "Sign in");
        return Results.Content(
            $"""
            <!doctype html>
            <html lang="en">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark">
            <title>Shop</title>
            <body style="font: 1.1rem system-ui; max-width: 36rem; margin: 3rem auto; padding: 0 1rem;
              overflow-wrap: anywhere">
            <h1>Shop</h1>
            <p><strong>{HtmlEncode(notice)}</strong></p>
            {forms}
            <p>Orders so far: {orders}. {(hasFreeShipping ? "Shipping is free." : "")}</p>
            <p id="news" role="status"></p>
            <footer>Served by {node.Name}, whose node is at {node.Address}</footer>
            <script>{Script}</script>
            """,
            "text/html; charset=utf-8");

        string Form(string action, string field, string button) => $"""
            <form method="post" action="{action}">
              <input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}">
              <input type="hidden" name="id" value="{orderId}">
              <p><label>{field} <input name="{field}" required pattern=".*\S.*"></label> <button>{button}</button></p>
            </form>
            """;
    }
}
