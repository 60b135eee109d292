using Microsoft.AspNetCore.SignalR;

namespace SeededApp;

/// <summary>The application's hub, by which tests also name its assembly.</summary>
public sealed class NewsHub : Hub;
