using System.Text.Json;
using Compat.Security.OAuth;

namespace Compat.Security.Iam;

/// <summary>The messages of AWS_MSK_IAM: JSON objects in which the request's parameters have lower-case names.</summary>
internal static class IamPayload
{
    private const string Version = "2020_10_22";

    /// <exception cref="FormatException">The payload is malformed. The message has no text of the client.</exception>
    public static IamRequest Read(ReadOnlyMemory<byte> message)
    {
        JsonElement json = JsonText.TryReadObject(message) ?? throw new FormatException("it is not a JSON object");
        var members = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (JsonProperty member in json.EnumerateObject())
        {
            if (!members.TryAdd(member.Name, TextOf(member.Value)))
            {
                throw new FormatException("a parameter is repeated");
            }
        }

        if (members.GetValueOrDefault("version") != Version)
        {
            throw new FormatException($"version must be {Version}");
        }

        Dictionary<string, string> parameters = [];
        foreach (string name in IamRequest.Names)
        {
            if (members.GetValueOrDefault(name) is { } value)
            {
                parameters[name] = value;
            }
        }

        return new IamRequest(members.GetValueOrDefault("host") ?? throw new FormatException("host is missing"), parameters);
    }

    public static byte[] Write(IamRequest request, string userAgent) => JsonText.WriteObject(json =>
    {
        json.WriteString("version", Version);
        json.WriteString("host", request.Host);
        json.WriteString("user-agent", userAgent);
        foreach ((string name, string value) in request.Parameters)
        {
            json.WriteString(name.ToLowerInvariant(), value);
        }
    });

    /// <summary>The response to an accepted login. Java refuses any further member.</summary>
    public static byte[] WriteResponse(Guid requestId) => JsonText.WriteObject(json =>
    {
        json.WriteString("version", Version);
        json.WriteString("request-id", requestId);
    });

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String or JsonValueKind.Null => value.GetString(),
        JsonValueKind.Number => value.GetRawText(),
        _ => throw new FormatException("a member is not a string"),
    };
}
