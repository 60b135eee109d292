using Microsoft.AspNetCore.Mvc;

namespace TemplatePages;

/// <summary>A form that redirects after a post, and then shows what was posted.</summary>
public sealed class BasketController : Controller
{
    [HttpGet]
    public IActionResult Edit() => View();

    [HttpPost]
    [ValidateAntiForgeryToken]
    public IActionResult Edit(string text)
    {
        TempData["saved"] = text;
        return RedirectToAction(nameof(Edit));
    }
}
