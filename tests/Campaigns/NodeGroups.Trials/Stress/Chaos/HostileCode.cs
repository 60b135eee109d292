using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Trials;

/// <summary>Application code at its worst: it throws, blocks for a moment, or does what it should, by chance.</summary>
internal static class HostileCode
{
    /// <summary>Throws in one of ten cases, and blocks its thread for some milliseconds in one of a hundred.</summary>
    public static void Act()
    {
        int chance = Random.Shared.Next(1000);
        if (chance < 100)
        {
            throw chance < 50 ? new MuteException() : new InvalidOperationException("chaos");
        }

        if (chance < 110)
        {
            Task.Delay(chance - 90).Wait();
        }
    }

    /// <summary>Listens to all metrics and activities of nodes, and throws now and then.</summary>
    public static IDisposable Listen()
    {
        MeterListener meters = new()
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Meter.Name == NodeGroupsTelemetry.SourceName)
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        meters.SetMeasurementEventCallback<double>(static (_, _, _, _) => Act());
        meters.SetMeasurementEventCallback<long>(static (_, _, _, _) => Act());
        meters.Start();
        ActivityListener activities = new()
        {
            ShouldListenTo = static source => source.Name == NodeGroupsTelemetry.SourceName,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStarted = static _ => Act(),
            ActivityStopped = static _ => Act(),
        };
        ActivitySource.AddActivityListener(activities);
        return new Listeners(meters, activities);
    }

    private sealed class Listeners(MeterListener meters, ActivityListener activities) : IDisposable
    {
        public void Dispose()
        {
            activities.Dispose();
            meters.Dispose();
        }
    }

    /// <summary>An exception that cannot even be described.</summary>
    private sealed class MuteException : Exception
    {
        public override string Message => throw new InvalidOperationException();

        public override string ToString() => throw new InvalidOperationException();
    }
}

/// <summary>A value whose converter acts up, when it is written and when it is read.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record HostileValue(int Number)
{
    private sealed class Converter : JsonConverter<HostileValue>
    {
        public override HostileValue Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            HostileCode.Act();
            return new HostileValue(reader.GetInt32());
        }

        public override void Write(Utf8JsonWriter writer, HostileValue value, JsonSerializerOptions options)
        {
            HostileCode.Act();
            writer.WriteNumberValue(value.Number);
        }
    }
}

/// <summary>A logger that acts up at each line and each question.</summary>
internal sealed class HostileLogger : ILoggerFactory, ILogger
{
    public void AddProvider(ILoggerProvider provider)
    {
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
    {
        HostileCode.Act();
        return null;
    }

    public bool IsEnabled(LogLevel logLevel)
    {
        HostileCode.Act();
        return true;
    }

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        HostileCode.Act();
        _ = formatter(state, exception);
    }

    public void Dispose()
    {
    }
}
