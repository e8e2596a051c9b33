using System.Text.Json.Nodes;

namespace Compat.Brokers.Tests.Transactions.Recordings;

/// <summary>
/// What stands here for the ids of a recording: those that the recorded broker gave out, and those of topics. A request gets the ones of here, and an
/// answer is compared by them.
/// </summary>
internal sealed class Counterparts
{
    /// <summary>What differs from one broker, or one run, to the next.</summary>
    private static readonly HashSet<string> Incomparable =
    [
        "throttleTimeMs", "host", "port", "nodeId", "sessionId", "recordsSizeInBytes", "errorMessage", "leaderEpoch", "committedLeaderEpoch", "logAppendTimeMs",
        "lastTimestamp", "transactionStartTimeMs", "timestamp", "hex", "valueHex",
    ];

    private static readonly string[] Keys = ["transactionalId", "name", "topic", "topicId", "partitionIndex", "index", "producerId", "apiKey"];

    private readonly Dictionary<string, string> _ids = [];

    /// <summary>Notes what stands for an id.</summary>
    public void Add(string recorded, string here) => _ids[recorded] = here;

    /// <summary>The producer id that stands for a recorded one. One that no broker gave out stays one that no broker gives out.</summary>
    public long ProducerId(long recorded) => recorded < 0 ? recorded
        : _ids.TryGetValue(recorded.ToString(), out string? here) ? long.Parse(here)
        : recorded + 1_000_000_000;

    /// <summary>A request with the ids of here.</summary>
    public JsonNode? Translate(JsonNode? node, string name = "") => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(field => KeyValuePair.Create(field.Key, Translate(field.Value, field.Key)))),
        JsonArray elements => new JsonArray([.. elements.Select(element => Translate(element, name))]),
        null => null,
        _ when IsProducerId(name) => ProducerId((long)node),
        _ when name == "currentLeaderEpoch" => -1,

        // The recordings ask for times from before their records.
        _ when name == "timestamp" => Math.Min((long)node, 0),
        JsonValue value when value.TryGetValue(out string? text) => _ids.GetValueOrDefault(text, text),
        _ => node.DeepClone(),
    };

    /// <summary>Where an answer differs from the recorded one. Ids that the recorded broker gives out in it are noted.</summary>
    public IEnumerable<string> Differences(JsonNode? recorded, JsonNode? here, string name = "")
    {
        switch (recorded)
        {
            case JsonObject fields when here is JsonObject other:
                return fields.Where(field => !Incomparable.Contains(field.Key))
                    .SelectMany(field => Differences(field.Value, other[field.Key], field.Key).Select(difference => $"{field.Key}{difference}"));
            case JsonArray elements when here is JsonArray other && elements.Count == other.Count:
                return elements.OrderBy(element => KeyOf(Translate(element, name))).Zip(other.OrderBy(KeyOf))
                    .SelectMany(pair => Differences(pair.First, pair.Second, name).Select(difference => $"[].{difference}"));
            case JsonValue value when here is JsonValue:
                string expected = ToHere(value, here, name);
                return expected == here.ToString() ? [] : [$": {here} instead of {expected}"];
            default:
                return recorded is null && here is null ? [] : [$": {here?.ToJsonString() ?? "null"} instead of {recorded?.ToJsonString() ?? "null"}"];
        }
    }

    /// <summary>What an element of an array is told by; their order means nothing in these APIs.</summary>
    private static string KeyOf(JsonNode? element) => element switch
    {
        JsonObject fields => Keys.Select(key => fields[key]).FirstOrDefault(value => value is not null)?.ToString().PadLeft(20) ?? "",
        _ => element?.ToString().PadLeft(20) ?? "",
    };

    private string ToHere(JsonValue recorded, JsonNode here, string name)
    {
        string text = recorded.ToString();
        if ((IsProducerId(name) && text != "-1") || (name == "memberId" && text.Length > 0))
        {
            _ids.TryAdd(text, here.ToString());
        }

        return IsProducerId(name) || !recorded.TryGetValue(out double _) ? _ids.GetValueOrDefault(text, text) : text;
    }

    private static bool IsProducerId(string name) => name is "producerId" or "v3AndBelowProducerId" or "producerIdFilters";
}
