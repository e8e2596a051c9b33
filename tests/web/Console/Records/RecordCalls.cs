using System.Net;
using System.Text;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Wire.Records;

namespace Compat.Web.Tests.Console.Records;

/// <summary>What the tests of records share.</summary>
internal static class RecordCalls
{
    public static ProducerRecord Make(string? key, string? value, int partition = 0, long? timestamp = null) =>
        new("t", Bytes(key), Bytes(value)) { Partition = partition, Timestamp = timestamp };

    public static ReadOnlyMemory<byte>? Bytes(string? text) => ProducerRecord.BytesOf(text is null ? null : Encoding.UTF8.GetBytes(text));

    public static async Task WriteAsync(this ConsoleFixture kafka, IEnumerable<ProducerRecord> records, int batchBytes = 16_000, CompressionType compression = CompressionType.None)
    {
        await using var producer = new Producer(kafka.Client, new ProducerOptions { BatchBytes = batchBytes, Compression = Compression.Of(compression) });
        foreach (ProducerRecord record in records)
        {
            await producer.SendAsync(record);
        }

        await producer.FlushAsync();
    }

    public static JsonElement[] Rows(this JsonElement page) => [.. page.GetProperty("records").EnumerateArray()];

    public static string? Text(this JsonElement row, string name = "value") => !row.TryGetProperty(name, out JsonElement member) ? null
        : member.ValueKind == JsonValueKind.Object ? member.GetProperty("text").GetString()
        : member.GetString();

    public static long Number(this JsonElement json, string name) => json.GetProperty(name).GetInt64();

    public static IEnumerable<string?> Values(this JsonElement page) => page.Rows().Select(row => row.Text());

    public static Task<JsonElement> PageAsync(this ConsoleHttp http, string query = "") => http.JsonAsync($"topics/t/records?{query}");

    /// <summary>Follows the cursors to the end.</summary>
    public static async Task<List<JsonElement>> AllAsync(this ConsoleHttp http, string query, Func<Task>? betweenPages = null)
    {
        List<JsonElement> rows = [];
        for (string after = ""; ;)
        {
            JsonElement page = await http.PageAsync($"{query}&after={after}");
            rows.AddRange(page.Rows());
            Assert.Empty(page.GetProperty("missing").EnumerateArray());
            if (page.GetProperty("complete").GetBoolean())
            {
                Assert.Equal(page.Number("of"), page.Number("read"));
                return rows;
            }

            Assert.NotEqual(after, page.Text("after"));
            after = page.Text("after")!;
            await (betweenPages?.Invoke() ?? Task.CompletedTask);
        }
    }

    public static async Task<string> RefusedAsync(this ConsoleHttp http, HttpStatusCode expected, string path, string? body = null)
    {
        (HttpStatusCode status, JsonElement json) = await http.AskAsync(body is null ? "GET" : "POST", path, body);
        Assert.True(status == expected, $"{path}: {status} {json}");
        return json.Text("message")!;
    }

    public static async Task<StreamReader> EventsAsync(this ConsoleHttp http, string query, string? lastId = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, $"topics/t/records?{query}") { Headers = { { "Accept", "text/event-stream" } } };
        request.Headers.TryAddWithoutValidation("Last-Event-ID", lastId ?? "");
        HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return new StreamReader(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
    }

    /// <summary>The rest of the next line that begins with a field's name.</summary>
    public static async Task<string> NextAsync(this StreamReader events, string field)
    {
        while (await events.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)) is { } line)
        {
            if (line.StartsWith($"{field}: ", StringComparison.Ordinal))
            {
                return line[(field.Length + 2)..];
            }
        }

        throw new EndOfStreamException();
    }
}
