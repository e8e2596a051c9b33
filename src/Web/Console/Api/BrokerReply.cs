using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Compat.Web.Console.Api;

/// <summary>The response of a broker's console or of the schema registry.</summary>
/// <param name="brokerId">The broker that was asked.</param>
/// <param name="status">The HTTP status; 503 if there is no response.</param>
/// <param name="body">The body.</param>
/// <param name="problem">Why the broker did not answer; null if it did.</param>
internal sealed class BrokerReply(int brokerId, int status, ReadOnlyMemory<byte> body, string? problem)
{
    public int BrokerId => brokerId;

    public int Status => status;

    public bool IsSuccess => status is >= 200 and < 300;

    public ReadOnlyMemory<byte> Body => body;

    /// <summary>A sentence that says why the broker did not answer; null if it did.</summary>
    public string? Problem => problem;

    /// <summary>Reads a successful response. Otherwise it throws the broker's error, or status 503.</summary>
    public T Read<T>(JsonTypeInfo<T> type)
        where T : class
    {
        if (!IsSuccess)
        {
            throw ToException();
        }

        return TryParse(type) ?? throw Malformed();
    }

    /// <summary>The error of a response that is no success.</summary>
    public ConsoleException ToException()
    {
        if (problem is not null)
        {
            return ConsoleException.Unavailable(problem);
        }

        if (TryParse(ApiJson.Default.ErrorReply) is not { } reply)
        {
            return Malformed();
        }

        int ownStatus = status >= 500 ? 503 : status;
        return new ConsoleException(ownStatus, reply.Error ?? "SCHEMA_REGISTRY_ERROR", reply.Message ?? "") { Setting = reply.Setting };
    }

    private T? TryParse<T>(JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(body.Span, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private ConsoleException Malformed() =>
        ConsoleException.Unavailable($"The response of broker {brokerId} cannot be read. Check that all brokers run the same release.");
}
