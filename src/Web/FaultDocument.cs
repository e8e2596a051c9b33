using System.Text.Json;
using Compat.Brokers.Faults;
using Compat.Wire;

namespace Compat.Web;

/// <summary>A fault as JSON, for tests in any language.</summary>
internal static class FaultDocument
{
    private const string Effects = "answer, delayMs, drop, close, loseAnswer, cutAnswer or hold";
    private const string RegistryApiName = "SchemaRegistry";

    /// <summary>Reads a fault.</summary>
    /// <exception cref="FormatException">The document is not a fault; the message is one line for the user.</exception>
    public static Fault Read(Stream json, int? defaultBroker = null)
    {
        using JsonDocument document = Parse(json);
        return Read(document.RootElement.ValueKind == JsonValueKind.Object ? document.RootElement : throw new FormatException("a fault is a JSON object"), defaultBroker);
    }

    /// <inheritdoc cref="Read(Stream, int?)"/>
    public static Fault Read(JsonElement root, int? defaultBroker = null)
    {
        bool isForRegistry = ReadIsForRegistry(root);
        var fault = new Fault
        {
            IsForRegistry = isForRegistry,
            Subject = Text(root, "subject"),
            Status = !isForRegistry ? 0 : Number(root, "answer", 400) is null or <= 599 ? Number(root, "answer", 400) ?? 0 : throw new FormatException("answer is an HTTP status from 400 to 599"),
            Effect = ReadEffect(root),
            Api = !isForRegistry && Text(root, "api") is { } api ? ParseApi(api) : null,
            Topic = Text(root, "topic"),
            Partitions = Numbers(root, "partitions"),
            ClientId = Text(root, "client"),
            Broker = Number(root, "broker", 0) ?? defaultBroker,
            Error = !isForRegistry && Text(root, "answer") is { } error ? ParseError(error) : ErrorCode.None,
            Delay = TimeSpan.FromMilliseconds(Number(root, "delayMs", 0) ?? 0),
            AnswerBytes = Number(root, "cutAnswer", 0) ?? 0,
            After = Number(root, "after", 0) ?? 0,
            Times = Number(root, "times", 1),
        };
        double probability = !root.TryGetProperty("probability", out JsonElement value) ? 1
            : value.ValueKind == JsonValueKind.Number && value.GetDouble() is > 0 and <= 1 and var number ? number
            : throw new FormatException("probability is a number above 0 and up to 1");
        fault.HitByChance(probability, Number(root, "seed", int.MinValue) ?? 0);
        return fault;
    }

    /// <summary>Writes a fault with its id and its hits.</summary>
    public static void Write(Utf8JsonWriter writer, Fault fault)
    {
        writer.WriteStartObject();
        WriteMembers(writer, fault);
        writer.WriteEndObject();
    }

    /// <summary>Writes what is between the braces. A fault that is not in a list has no id, unless one is passed.</summary>
    public static void WriteMembers(Utf8JsonWriter writer, Fault fault, int id = 0)
    {
        writer.WriteOptional("id", Math.Max(id, fault.Id) is > 0 and int known ? known : null);
        writer.WriteOptional("api", fault.IsForRegistry ? RegistryApiName : fault.Api?.ToString());
        writer.WriteOptional("subject", fault.Subject);
        writer.WriteOptional("topic", fault.Topic);
        if (fault.Partitions is { } partitions)
        {
            writer.WriteNumbers("partitions", partitions);
        }

        writer.WriteOptional("client", fault.ClientId);
        writer.WriteOptional("broker", fault.Broker);
        WriteEffect(writer, fault);
        writer.WriteOptional("after", fault.After > 0 ? fault.After : null);
        writer.WriteOptional("times", fault.Times);
        if (fault.Probability < 1)
        {
            writer.WriteNumber("probability", fault.Probability);
        }

        writer.WriteNumber("hits", fault.Hits);
    }

    private static JsonDocument Parse(Stream json)
    {
        try
        {
            return JsonDocument.Parse(json);
        }
        catch (JsonException e)
        {
            throw new FormatException($"the body is not JSON: {e.Message}");
        }
    }

    private static void WriteEffect(Utf8JsonWriter writer, Fault fault)
    {
        switch (fault.Effect)
        {
            case FaultEffect.Answer when fault.IsForRegistry:
                writer.WriteNumber("answer", fault.Status);
                break;
            case FaultEffect.Answer:
                writer.WriteString("answer", fault.Error.KafkaName());
                break;
            case FaultEffect.Delay:
                writer.WriteNumber("delayMs", (long)fault.Delay.TotalMilliseconds);
                break;
            case FaultEffect.CutAnswer:
                writer.WriteNumber("cutAnswer", fault.AnswerBytes);
                break;
            default:
                writer.WriteBoolean(JsonNamingPolicy.CamelCase.ConvertName(fault.Effect.ToString()), true);
                break;
        }
    }

    private static bool ReadIsForRegistry(JsonElement fault)
    {
        bool isForRegistry = Text(fault, "api") == RegistryApiName;
        return (isForRegistry ? Text(fault, "topic") ?? Text(fault, "client") : Text(fault, "subject")) is null
            ? isForRegistry
            : throw new FormatException($"the api {RegistryApiName} takes a subject, and the others take a topic and a client");
    }

    /// <summary>Finds the one member that names an effect, and refuses unknown members.</summary>
    private static FaultEffect ReadEffect(JsonElement fault)
    {
        FaultEffect? found = null;
        foreach (JsonProperty member in fault.EnumerateObject())
        {
            FaultEffect? effect = member.Name switch
            {
                "api" or "subject" or "topic" or "partitions" or "client" or "broker" or "after" or "times" or "probability" or "seed" => null,
                "answer" => FaultEffect.Answer,
                "delayMs" => FaultEffect.Delay,
                "cutAnswer" => FaultEffect.CutAnswer,
                "drop" or "close" or "loseAnswer" or "hold" => member.Value.ValueKind == JsonValueKind.True
                    ? Enum.Parse<FaultEffect>(member.Name, ignoreCase: true)
                    : throw new FormatException($"{member.Name} can only be true"),
                _ => throw new FormatException($"{member.Name} is not known; a fault has api, topic, partitions, client, broker, one of {Effects}, and after, times, probability, seed"),
            };
            found = found is null || effect is null ? found ?? effect : throw new FormatException($"only one of {Effects} can happen");
        }

        return found ?? throw new FormatException($"it does not say what happens: {Effects}");
    }

    private static string? Text(JsonElement fault, string name) => !fault.TryGetProperty(name, out JsonElement value) ? null
        : value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } text ? text : throw new FormatException($"{name} is a text");

    private static int? Number(JsonElement fault, string name, int least) => fault.TryGetProperty(name, out JsonElement value) ? ParseNumber(name, value, least) : null;

    private static int[]? Numbers(JsonElement fault, string name) => !fault.TryGetProperty(name, out JsonElement value) ? null
        : value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 0 ? [.. value.EnumerateArray().Select(each => ParseNumber(name, each, 0))]
        : throw new FormatException($"{name} is a list of numbers such as [0, 2]");

    private static int ParseNumber(string name, JsonElement value, int least) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out int number) && number >= least
            ? number : throw new FormatException(least == int.MinValue ? $"{name} is a whole number" : $"{name} is a whole number from {least} on");

    // TryParse alone accepts numbers too, and combines the names of a list into another API.
    private static ApiKey ParseApi(string name) => Enum.TryParse(name, out ApiKey api) && Enum.GetName(api) == name
        ? api : throw new FormatException($"{name} is not the name of an API, such as Produce or Fetch");

    private static ErrorCode ParseError(string name)
    {
        foreach (ErrorCode error in Enum.GetValues<ErrorCode>())
        {
            if (error != ErrorCode.None && error.KafkaName() == name)
            {
                return error;
            }
        }

        throw new FormatException($"{name} is not one of Kafka's errors, such as NOT_LEADER_OR_FOLLOWER");
    }
}
