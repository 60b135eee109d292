using System.Text.Encodings.Web;
using System.Text.Json;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>gRPC of ASP.NET Core, without encryption.</summary>
internal sealed class GrpcCalls : ICallSystem
{
    private WebApplication? _server;
    private GrpcChannel? _channel;
    private CallInvoker? _invoker;

    public async Task StartAsync(int bytes)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddGrpc();
        builder.WebHost.ConfigureKestrel(static kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2));
        _server = builder.Build();
        _server.MapGrpcService<GrpcEcho>();
        await _server.StartAsync();
        _channel = GrpcChannel.ForAddress(_server.Urls.First());
        _invoker = _channel.CreateCallInvoker();
    }

    public Task CallAsync(ReadOnlyMemory<byte> argument) => CallAsync(argument.ToArray());

    public async Task CallAsync(byte[] argument)
    {
        using AsyncUnaryCall<byte[]> call =
            _invoker!.AsyncUnaryCall(GrpcEchoBase.Method, host: null, default, argument);
        await call.ResponseAsync;
    }

    public async Task CallAsync(string text)
    {
        using AsyncUnaryCall<string> call =
            _invoker!.AsyncUnaryCall(GrpcEchoBase.TextMethod, host: null, default, text);
        await call.ResponseAsync;
    }

    public async ValueTask DisposeAsync()
    {
        _channel?.Dispose();
        await _server!.DisposeAsync();
    }
}

/// <summary>What the compiler of gRPC would make for a service with two methods.</summary>
[BindServiceMethod(typeof(GrpcEchoBase), nameof(Bind))]
internal abstract class GrpcEchoBase
{
    private static readonly Marshaller<byte[]> s_bytes =
        Marshallers.Create(static bytes => bytes, static bytes => bytes);

    /// <summary>JSON with the escaping of ASP.NET Core, written to and read from the buffers of gRPC.</summary>
    private static readonly Marshaller<string> s_json = Marshallers.Create(
        static (text, context) =>
        {
            JsonWriterOptions options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
            using (Utf8JsonWriter writer = new(context.GetBufferWriter(), options))
            {
                JsonSerializer.Serialize(writer, text);
            }

            context.Complete();
        },
        static context =>
        {
            Utf8JsonReader reader = new(context.PayloadAsReadOnlySequence());
            reader.Read();
            return reader.GetString()!;
        });

    public static Method<string, string> TextMethod { get; } =
        new(MethodType.Unary, "benchmark.Echo", nameof(EchoText), s_json, s_json);

    public static Method<byte[], byte[]> Method { get; } =
        new(MethodType.Unary, "benchmark.Echo", nameof(Echo), s_bytes, s_bytes);

    public static void Bind(ServiceBinderBase binder, GrpcEchoBase? service)
    {
        binder.AddMethod(Method, service is null ? null : service.Echo);
        binder.AddMethod(TextMethod, service is null ? null : service.EchoText);
    }

    public abstract Task<string> EchoText(string request, ServerCallContext context);

    public abstract Task<byte[]> Echo(byte[] request, ServerCallContext context);
}

/// <summary>Returns what it gets.</summary>
internal sealed class GrpcEcho : GrpcEchoBase
{
    public override Task<byte[]> Echo(byte[] request, ServerCallContext context) => Task.FromResult(request);

    public override Task<string> EchoText(string request, ServerCallContext context) => Task.FromResult(request);
}
