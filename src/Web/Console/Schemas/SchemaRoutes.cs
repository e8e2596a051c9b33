using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Schemas;

/// <summary>Browses the schema registry. The registry answers as it would on its own port, with the caller's rights.</summary>
internal static class SchemaRoutes
{
    private const int MaxFormattedLength = 256 << 10;

    public static void Add(RouteTable routes)
    {
        routes.Get("schemas", ListAsync);
        routes.Get("schemas/{subject}", DescribeAsync);
    }

    private static async Task ListAsync(ConsoleCall call)
    {
        (string filter, string? topic, int limit) = (call.Query("q") ?? "", call.Query("topic"), call.Limit(100));
        List<string> subjects = [];
        if (call.Host.HasSchemas)
        {
            string prefix = topic is null ? "" : "?subjectPrefix=" + ConsoleCall.Escape($":*:{topic}-");
            foreach (JsonElement subject in (await call.AskRegistryAsync("/subjects" + prefix)).Json.EnumerateArray())
            {
                if (subject.ToString() is var name && name.Contains(filter, StringComparison.OrdinalIgnoreCase) && (topic is null || TopicOf(call, name) == topic))
                {
                    subjects.Add(name);
                }
            }
        }

        int first = (int)Math.Min(call.Number("offset") ?? 0, subjects.Count);
        await call.ReplyAsync(json =>
        {
            json.WriteObjects("subjects", subjects.Skip(first).Take(limit), subject =>
            {
                json.WriteString("subject", subject);
                json.WriteString("topic", TopicOf(call, subject));
            });
            json.WriteNumber("offset", first);
            json.WriteNumber("total", subjects.Count);
        });
    }

    private static async Task DescribeAsync(ConsoleCall call)
    {
        string subject = call.Path("subject");
        string version = call.Query("version") is null or "latest" ? "latest" : $"{call.Number("version", 1, int.MaxValue)}";
        if (!call.Host.HasSchemas)
        {
            throw ConsoleException.NotFound($"There is no subject {ConsoleException.Quote(subject)}.");
        }

        string name = ConsoleCall.Escape(subject);
        JsonElement schema = (await call.AskRegistryAsync($"/subjects/{name}/versions/{version}")).Json;
        JsonElement versions = (await call.AskRegistryAsync($"/subjects/{name}/versions")).Json;
        BrokerReply own = await call.AskRegistryAsync($"/config/{name}");
        string? level = own.IsSuccess ? own.Json.Text("compatibilityLevel") : null;
        BrokerReply effective = level is null ? await call.AskRegistryAsync($"/config/{name}?defaultToGlobal=true") : own;
        await call.ReplyAsync(json =>
        {
            string text = schema.Text("schema") ?? "";
            string type = schema.Text("schemaType") ?? "AVRO";
            json.WriteString("subject", subject);
            json.WriteString("topic", TopicOf(call, subject));
            json.WritePropertyName("versions");
            versions.WriteTo(json);
            json.WriteNumberOrNull("version", schema.Number("version"));
            json.WriteNumberOrNull("id", schema.Number("id"));
            json.WriteString("type", type);
            json.WriteNumberOrNull("registered", schema.Number("ts", long.MinValue));
            json.WriteString("compatibility", effective.IsSuccess ? effective.Json.Text("compatibilityLevel") : null);
            json.WriteString("compatibilitySource", level is null ? "registry" : "subject");
            json.WriteStartArray("references");
            foreach (JsonElement reference in schema.Items("references"))
            {
                reference.WriteTo(json);
            }

            json.WriteEndArray();
            json.WriteString("schema", text);
            json.WriteString("formatted", type == "PROTOBUF" ? null : Indent(text));
        });
    }

    /// <summary>The topic of <c>orders-value</c>, <c>orders-key</c> or <c>orders-com.shop.Order</c>, in any context, if it exists and the caller may see it.</summary>
    private static string? TopicOf(ConsoleCall call, string subject)
    {
        string name = subject[(subject.LastIndexOf(':') + 1)..];
        string topic = name[..Math.Max(0, name.LastIndexOf('-'))];
        return call.Image.Topics.TryGet(topic, out _) && call.Caller.MayTopic(AclOperation.Describe, topic) ? topic : null;
    }

    /// <summary>The JSON with line breaks and its digits as written; null if it is too long or too deep for that.</summary>
    private static string? Indent(string text)
    {
        if (text.Length > MaxFormattedLength)
        {
            return null;
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(text);
            var output = new ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            {
                document.WriteTo(writer);
            }

            return Encoding.UTF8.GetString(output.WrittenSpan);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
