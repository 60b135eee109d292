using System.Text.Json;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tool;

/// <summary>A member's reply to a call from the CLI, or the call's error. It prints itself as text or JSON.</summary>
internal sealed record MemberAnswer(
    MemberRow Member, CallResult Result, string ErrorText, ReadOnlyMemory<byte> Value, TimeSpan RoundTrip)
{
    /// <summary>Gets the error; null if there is none.</summary>
    public string? Error => Result == CallResult.Replied
        ? null
        : new CallError(CallErrors.ToStatus(Result), Result, ErrorText).ToString();

    /// <summary>Gets whether the member knows the method, service and group that were called.</summary>
    public bool IsKnown =>
        Result is not (CallResult.UnknownMethod or CallResult.UnknownService or CallResult.UnknownGroup);

    /// <summary>Writes a line about the answer.</summary>
    /// <param name="output">The output.</param>
    /// <param name="text">The text of a successful call; null for its value.</param>
    /// <returns>Whether the call succeeded.</returns>
    public bool Write(Output output, string? text = null)
    {
        string? error = Error;
        string value = string.Empty;
        if (error is null && text is null)
        {
            try
            {
                using JsonDocument document = JsonDocument.Parse(Value);
                value = Output.ToLine(document.RootElement.WriteTo);
            }
            catch (JsonException)
            {
                error = $"The reply ({Value.Length} bytes) is not valid JSON.";
            }
        }

        if (output.IsJson)
        {
            output.Json(json => WriteTo(json, error, value));
        }
        else
        {
            // Prefer the plain error text, because the result's name is meant for programs.
            string? problem = error is null || Result == CallResult.Replied ? error
                : ErrorText.Length > 0 ? ErrorText
                : error;
            output.Line($"{Member.Label}: {problem ?? text ?? value}");
        }

        return error is null;
    }

    private void WriteTo(Utf8JsonWriter json, string? error, string value)
    {
        json.WriteString("id", Member.Id);
        json.WriteString("name", Member.Name);
        json.WriteString("address", Member.Address);
        json.WriteString("status", CallErrors.ToStatus(Result).ToString());
        json.WriteString("roundTrip", RoundTrip.ToString());
        if (error is not null)
        {
            json.WriteString("error", error);
        }
        else if (value.Length > 0)
        {
            json.WritePropertyName("value");
            json.WriteRawValue(value);
        }
    }
}
