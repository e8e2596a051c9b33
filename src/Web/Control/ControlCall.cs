using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Compat.Brokers.Faults;
using Compat.Web.Console.Api;

namespace Compat.Web.Control;

/// <summary>Returns the JSON of a successful response, or throws a <see cref="ControlException"/>.</summary>
public delegate Task<byte[]> ControlHandler(ControlCall call);

/// <summary>An authenticated request of a <see cref="ControlSite"/>.</summary>
/// <param name="PathValues">The segments of the path, by their names in the route's pattern.</param>
/// <param name="Body">A JSON object.</param>
public sealed record ControlCall(IReadOnlyDictionary<string, string> PathValues, JsonElement Body)
{
    /// <summary>Sends a part of a long response. The handler returns the last part. A failure after this call closes the connection.</summary>
    public required Func<ReadOnlyMemory<byte>, Task> SendPartAsync { get; init; }

    /// <summary>Gives a header's value; null if the request lacks it.</summary>
    internal Func<string, string?> FindHeader { get; init; } = static _ => null;

    /// <summary>Cancelled when the client has disconnected.</summary>
    internal CancellationToken ConnectionClosed { get; init; }

    /// <summary>Reads an object into its record. The site answers an unknown member or a wrong type with status 400.</summary>
    public static T Read<T>(JsonElement json, JsonTypeInfo<T> type)
        where T : class => JsonRequest.Read(json, type);

    /// <summary>Reads the body as /faults does, except that null counts as absent.</summary>
    /// <exception cref="FormatException">It is not a fault.</exception>
    public Fault ReadFault()
    {
        IEnumerable<JsonProperty> given = Body.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null);
        using var document = JsonDocument.Parse($"{{{string.Join(',', given)}}}");
        return FaultParser.Read(document.RootElement);
    }
}
