// A Blazor Server application with the backplane. The browser tests run two instances of it in their own process.
await BlazorApp.BlazorInstance.Build(args).RunAsync();
