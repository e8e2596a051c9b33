using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Brokers.Faults;
using Compat.Wire;

namespace Compat.Web;

/// <summary>Validates the members of a <see cref="FaultDocument"/> that a user sent, and creates the fault.</summary>
internal static class FaultParser
{
    private const string RegistryApiName = FaultDocument.RegistryApiName;

    private static string Effects =>
        $"{string.Join(", ", FaultEffectText.All.SkipLast(1).Select(text => text.Member))} or {FaultEffectText.All[^1].Member}";

    /// <summary>Reads a fault.</summary>
    /// <exception cref="FormatException">The document is not a fault; the message is one line for the user.</exception>
    public static Fault Read(Stream json, int? defaultBroker = null)
    {
        using JsonDocument document = Parse(json);
        if (document.RootElement.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("a fault is a JSON object");
        }

        return Read(document.RootElement, defaultBroker);
    }

    /// <inheritdoc cref="Read(Stream, int?)"/>
    public static Fault Read(JsonElement root, int? defaultBroker = null)
    {
        bool isForRegistry = ReadIsForRegistry(root);
        var fault = new Fault
        {
            IsForRegistry = isForRegistry,
            Subject = Text(root, "subject"),
            Status = isForRegistry ? ReadStatus(root) : 0,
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
            IsOptional = ReadIsOptional(root),
            Times = Number(root, "times", 1),
        };
        fault.HitByChance(ReadProbability(root), Number(root, "seed", int.MinValue) ?? 0);
        return fault;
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

    private static int ReadStatus(JsonElement fault)
    {
        int status = Number(fault, "answer", 400) ?? 0;
        if (status > 599)
        {
            throw new FormatException("answer is an HTTP status from 400 to 599");
        }

        return status;
    }

    private static double ReadProbability(JsonElement fault)
    {
        if (!fault.TryGetProperty("probability", out JsonElement value))
        {
            return 1;
        }

        if (value.ValueKind != JsonValueKind.Number || value.GetDouble() is not (> 0 and <= 1))
        {
            throw new FormatException("probability is a number above 0 and up to 1");
        }

        return value.GetDouble();
    }

    private static bool ReadIsForRegistry(JsonElement fault)
    {
        bool isForRegistry = Text(fault, "api") == RegistryApiName;
        string? misplaced = isForRegistry ? Text(fault, "topic") ?? Text(fault, "client") : Text(fault, "subject");
        if (misplaced is not null)
        {
            throw new FormatException($"the api {RegistryApiName} takes a subject, and the others take a topic and a client");
        }

        return isForRegistry;
    }

    /// <summary>Finds the one member that names an effect, and refuses unknown members.</summary>
    private static FaultEffect ReadEffect(JsonElement fault)
    {
        FaultEffect? found = null;
        foreach (JsonProperty member in fault.EnumerateObject())
        {
            FaultEffect? effect = member.Name switch
            {
                "api" or "subject" or "topic" or "partitions" or "client" or "broker"
                    or "after" or "times" or "probability" or "seed" or "optional" => null,
                _ => EffectOf(member),
            };
            if (found is not null && effect is not null)
            {
                throw new FormatException($"only one of {Effects} can happen");
            }

            found ??= effect;
        }

        return found ?? throw new FormatException($"it does not say what happens: {Effects}");
    }

    private static FaultEffect EffectOf(JsonProperty member)
    {
        FaultEffectText text = FaultEffectText.All.FirstOrDefault(each => each.Member == member.Name)
            ?? throw new FormatException($"{member.Name} is not known; a fault has api, topic, partitions, client, broker, "
                + $"one of {Effects}, and after, times, probability, seed");
        if (!text.HasValue && member.Value.ValueKind != JsonValueKind.True)
        {
            throw new FormatException($"{member.Name} can only be true");
        }

        return text.Effect;
    }

    private static bool ReadIsOptional(JsonElement fault) => fault.TryGetProperty("optional", out JsonElement value) && value.ValueKind switch
    {
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => throw new FormatException("optional is true or false"),
    };

    private static string? Text(JsonElement fault, string name)
    {
        if (!fault.TryGetProperty(name, out JsonElement value))
        {
            return null;
        }

        if (value.ValueKind != JsonValueKind.String || value.GetString() is not { Length: > 0 } text)
        {
            throw new FormatException($"{name} is a text");
        }

        return text;
    }

    private static int? Number(JsonElement fault, string name, int least) =>
        fault.TryGetProperty(name, out JsonElement value) ? ParseNumber(name, value, least) : null;

    private static int[]? Numbers(JsonElement fault, string name)
    {
        if (!fault.TryGetProperty(name, out JsonElement value))
        {
            return null;
        }

        if (value.ValueKind != JsonValueKind.Array || value.GetArrayLength() == 0)
        {
            throw new FormatException($"{name} is a list of numbers such as [0, 2]");
        }

        return [.. value.EnumerateArray().Select(each => ParseNumber(name, each, 0))];
    }

    private static int ParseNumber(string name, JsonElement value, int least)
    {
        if (value.ValueKind != JsonValueKind.Number || !value.TryGetInt32(out int number) || number < least)
        {
            throw new FormatException(least == int.MinValue ? $"{name} is a whole number" : $"{name} is a whole number from {least} on");
        }

        return number;
    }

    private static ApiKey ParseApi(string name)
    {
        // TryParse alone accepts numbers too, and combines the names of a list into another API.
        if (!Enum.TryParse(name, out ApiKey api) || Enum.GetName(api) != name)
        {
            throw new FormatException($"{name} is not the name of an API, such as Produce or Fetch");
        }

        return api;
    }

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
