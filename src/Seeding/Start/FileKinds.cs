using System.Text;
using System.Text.Json;
using Compat.Operations.Records;
using Compat.Operations.States;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Text;
using Compat.Text.Times;

namespace Compat.Seeding.Start;

/// <summary>Tells what a file holds: by its ending, and for <c>.json</c> and <c>.txt</c> by its first objects.</summary>
internal static class FileKinds
{
    private const int MaxEdits = 2;

    /// <summary>How much of an invalid file is searched for the members of a schema.</summary>
    private const int MaxSearchedBytes = 64 << 10;

    /// <summary>Null for a file that is not loaded.</summary>
    public static SeedKind? Of(string path, Func<Stream> open)
    {
        string unpacked = RecordFiles.WithoutCompression(path);
        bool isCompressed = unpacked != path;
        return Path.GetExtension(unpacked).ToUpperInvariant() switch
        {
            ".YAML" or ".YML" when !isCompressed => SeedKind.Declarations,
            ".AVSC" or ".PROTO" when !isCompressed => SeedKind.Schema,
            ".JSON" when !isCompressed => OfJson(path, open),
            ".JSON" or ".TXT" when OfJson(path, open) == SeedKind.Records => SeedKind.Records,
            ".JSONL" or ".NDJSON" or ".CSV" or ".TSV" => SeedKind.Records,
            ".TAR" => SeedKind.State,
            ".TGZ" or ".TZST" when !isCompressed => SeedKind.State,
            _ => null,
        };
    }

    /// <summary>Whether folders hold files with this ending for other programs too.</summary>
    public static bool MayBeUnrelated(string path) => Path.GetExtension(RecordFiles.WithoutCompression(path)).ToUpperInvariant() switch
    {
        ".AVSC" or ".PROTO" or ".CSV" or ".TSV" or ".TXT" => true,
        ".JSON" => RecordFiles.WithoutCompression(path) != path,
        _ => false,
    };

    /// <summary>Invalid JSON that resembles no schema counts as declarations, because their reader also takes YAML.</summary>
    private static SeedKind OfJson(string path, Func<Stream> open)
    {
        // A dump of kcat may have binary data, which no event has.
        List<RecordLine> items = FirstItems(open, ItemKind.Events);
        if (items.Count == 0 && FirstItems(open, ItemKind.Records) is [{ Topic: not null, Partition: not null }, ..])
        {
            return SeedKind.Records;
        }

        bool beginsWithObject = items is [{ Key.Bytes: null }, ..];
        if (!beginsWithObject && IsSchema(path, MembersBeforeError(open)))
        {
            return SeedKind.Schema;
        }

        if (items is not [var first, ..])
        {
            return SeedKind.Declarations;
        }

        if (first.Key.Bytes is { } key)
        {
            string name = Encoding.UTF8.GetString(key.Span).Trim('"');
            bool isYaml = GitOpsReader.IsKnownKey(name) || name is "metadata" or "spec" or ['#' or '-', ..];
            return isYaml ? SeedKind.Declarations : SeedKind.Records;
        }

        Dictionary<string, ReadOnlyMemory<byte>> members = [];
        foreach ((string name, ReadOnlyMemory<byte> value) in EventJson.MembersOf(first.Value.Bytes!.Value))
        {
            members[name] = value;
        }

        if (ResemblesTopic(path, members))
        {
            return SeedKind.Declarations;
        }

        bool isSingle = items.Count == 1;
        if (IsResource(members) || members.Keys.All(GitOpsReader.IsKnownKey) || (isSingle && members.Any(ResemblesSection)))
        {
            return SeedKind.Declarations;
        }

        return isSingle && IsSchema(path, members) ? SeedKind.Schema : SeedKind.Records;
    }

    private static List<RecordLine> FirstItems(Func<Stream> open, ItemKind kind)
    {
        List<RecordLine> items = [];
        try
        {
            using Stream text = Unpacked.Open(open());
            var options = new RecordFileOptions(RecordFormat.Json) { Items = kind };
            foreach (RecordLine item in RecordFiles.Read(text, options, new TimeText(0)).Take(2))
            {
                items.Add(item);
            }
        }
        catch (Exception e) when (e is LineException or IOException or SeedException)
        {
            // The reader of the file's kind reports it.
        }

        return items;
    }

    /// <summary>The names of the outermost object up to a syntax error. Only a string has its value.</summary>
    private static Dictionary<string, ReadOnlyMemory<byte>> MembersBeforeError(Func<Stream> open)
    {
        Dictionary<string, ReadOnlyMemory<byte>> members = [];
        try
        {
            using Stream file = Unpacked.Open(open());
            using var text = new MarkedTextStream(file, InputKind.Text);
            byte[] start = new byte[MaxSearchedBytes];
            int length = text.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
            var options = new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
            var reader = new Utf8JsonReader(start.AsSpan(0, length), options);
            while (reader.Read())
            {
                if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 })
                {
                    string name = Encoding.UTF8.GetString(reader.ValueSpan);
                    bool isString = reader.Read() && reader.TokenType == JsonTokenType.String;
                    members[name] = isString ? reader.ValueSpan.ToArray() : [];
                }
            }
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or IOException or SeedException)
        {
            // The reader of the file's kind reports it.
        }

        return members;
    }

    /// <summary>Events often have a kind too.</summary>
    private static bool IsResource(Dictionary<string, ReadOnlyMemory<byte>> members) => members.ContainsKey("apiVersion")
        || (members.ContainsKey("kind") && members.Keys.All(name => name is "kind" or "metadata" or "spec" or "items"))
        || TextOf(members, "kind") is "KafkaTopic" or "KafkaUser";

    /// <summary>A list of topics without the key <c>topics</c> must be an error, instead of filling a topic.</summary>
    private static bool ResemblesTopic(string path, Dictionary<string, ReadOnlyMemory<byte>> members)
    {
        string[] names = [.. members.Keys.Select(name => string.Concat(name.ToLowerInvariant().Where(char.IsLetter)))];
        int settings = names.Count(name =>
            name is "partitions" or "numpartitions" or "partitionscount" or "replication" or "replicationfactor" or "configs");
        bool isAboutTopics = settings == names.Length - 1 || Path.GetFileName(path).Contains("topic", StringComparison.OrdinalIgnoreCase);
        return settings > 0 && isAboutTopics && names.Any(name => name is "name" or "topic" or "topicname");
    }

    /// <summary>A declaration with a misspelt key must stay an error.</summary>
    private static bool ResemblesSection(KeyValuePair<string, ReadOnlyMemory<byte>> member) =>
        member.Value.Span is [(byte)'{' or (byte)'[', ..] && Spelling.Nearest(member.Key, GitOpsReader.KnownKeys, MaxEdits) is { } meant
        && (meant == member.Key || meant == "topics");

    private static bool IsSchema(string path, Dictionary<string, ReadOnlyMemory<byte>> members) =>
        path.EndsWith(".schema.json", StringComparison.OrdinalIgnoreCase)
        || TextOf(members, "$schema").Contains("json-schema.org", StringComparison.Ordinal)
        || (TextOf(members, "type") == "object" && members.ContainsKey("properties"))
        || (TextOf(members, "type") == "record" && members.ContainsKey("fields"));

    private static string TextOf(Dictionary<string, ReadOnlyMemory<byte>> members, string name) =>
        Encoding.UTF8.GetString(members.GetValueOrDefault(name).Span).Trim('"');
}
