using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Partitions;

/// <summary>The JSON files that name partitions, with Kafka's messages for wrong content.</summary>
internal static class JsonFile
{
    /// <summary>The objects in a list at the top of a file; null if the list is missing.</summary>
    public static List<JsonElement>? ReadList(ToolRun run, string option, string list)
    {
        string path = run.Arguments.Text(option)!;
        JsonElement root;
        try
        {
            using var document = JsonDocument.Parse(run.Files.ReadText(path));
            root = document.RootElement.Clone();
        }
        catch (Exception e) when (e is ToolException or IOException or UnauthorizedAccessException)
        {
            throw new ToolException($"Unable to read file {path}") { Advice = (e as ToolException)?.Advice ?? e.Message };
        }
        catch (JsonException e)
        {
            throw new ToolException("The input string is not a valid JSON") { Advice = $"The error is in line {e.LineNumber + 1} of {path}, at byte {e.BytePositionInLine + 1}." };
        }

        return root.Find("version")?.AsInt() is { } version and not 1 ? throw new ToolException($"Not supported version field value {version}") : root.Find(list)?.AsList();
    }

    public static JsonElement? Find(this JsonElement element, string name) =>
        element.ValueKind != JsonValueKind.Object ? throw Unexpected("JSON object", element) : element.TryGetProperty(name, out JsonElement member) ? member : null;

    public static JsonElement Get(this JsonElement element, string name) => element.Find(name) ?? throw new ToolException($"No such field exists: `{name}`");

    public static List<JsonElement> AsList(this JsonElement element) => element.ValueKind == JsonValueKind.Array ? [.. element.EnumerateArray()] : throw Unexpected("JSON array", element);

    public static int AsInt(this JsonElement element) => element.ValueKind == JsonValueKind.Number && element.TryGetInt32(out int number) ? number : throw Unexpected("`Int` value", element);

    public static long AsLong(this JsonElement element) =>
        element.ValueKind == JsonValueKind.Number && element.TryGetInt64(out long number) ? number : throw Unexpected("`Long` value", element);

    public static string AsText(this JsonElement element)
    {
        try
        {
            return element.GetString() ?? throw Unexpected("`String` value", element);
        }
        catch (InvalidOperationException)
        {
            // The value has another type, or an unpaired surrogate.
            throw Unexpected("`String` value", element);
        }
    }

    public static TopicPartition AsPartition(this JsonElement element) => new(element.Get("topic").AsText(), element.Get("partition").AsInt());

    /// <summary>Throws if a name occurs twice. The message has {0} where those names belong.</summary>
    public static void RefuseDuplicates(IEnumerable<string> names, string message)
    {
        if (names.GroupBy(name => name).Where(group => group.Count() > 1).Select(group => group.Key).Sorted() is [_, ..] repeated)
        {
            throw new ToolException(message.Replace("{0}", string.Join(',', repeated), StringComparison.Ordinal));
        }
    }

    private static ToolException Unexpected(string expected, JsonElement element) => new($"Expected {expected}, received {element.GetRawText()}");
}
