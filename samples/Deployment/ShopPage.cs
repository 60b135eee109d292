using Microsoft.AspNetCore.Antiforgery;
using NodeGroups;
using static System.Net.WebUtility;

namespace Deployment;

/// <summary>The HTML of the shop.</summary>
internal static class ShopPage
{
    public static IResult Render(HttpContext http, string[] basket)
    {
        AntiforgeryTokenSet tokens = http.RequestServices.GetRequiredService<IAntiforgery>().GetAndStoreTokens(http);
        string content = Form("sign-in", """<label>Name <input name="name" required></label> <button>Sign in</button>""");
        if (http.User.Identity?.Name is { } name)
        {
            content = $"""
                <p>The basket of <b>{HtmlEncode(name)}</b>:</p>
                <ul>{string.Concat(basket.Select(item => $"<li>{HtmlEncode(item)}</li>"))}</ul>
                {Form("basket", """<label>Item <input name="item" required></label> <button>Add</button>""")}
                {Form("sign-out", "<button>Sign out</button>")}
                """;
        }

        INode node = http.RequestServices.GetRequiredService<INode>();
        return Results.Content(
            $"""
            <!doctype html>
            <html lang="en">
            <title>Orders</title>
            <body style="font-family: system-ui; margin: 3rem">
            <h1>Orders</h1>
            {content}
            <footer>This page comes from {HtmlEncode(node.Name)} at {node.Address}.</footer>
            """,
            "text/html; charset=utf-8");

        string Form(string action, string fields) => $"""
            <form method="post" action="{Shop.Path}/{action}">
              <p>{fields}<input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}"></p>
            </form>
            """;
    }
}
