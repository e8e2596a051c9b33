using System.Text;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Web.Console.Api;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Sending;

/// <summary>The command line that the console shows for a write.</summary>
internal static class SendCommand
{
    private const int MaxCommandBytes = 4096;

    /// <summary>The words of <c>compat send</c>; null if it cannot send the same.</summary>
    public static List<string>? Of(string topic, WritePlan plan, RecordLine? first, WriteOptions options, string bootstrap)
    {
        bool isOneShortRecord = plan is { Count: 1, LargestBytes: <= MaxCommandBytes };
        if (!isOneShortRecord || first is not { Timestamp: null } record || (record.Key.Bytes ?? record.Value.Bytes) is null)
        {
            return null;
        }

        // A topic that begins with a dash must follow the options.
        string[] lateTopic = topic.StartsWith('-') ? [topic] : [];
        string[] earlyTopic = topic.StartsWith('-') ? [] : [topic];
        List<string?> words = ["compat", "send", .. earlyTopic, "--bootstrap-server", bootstrap];
        Add(record.Key.Bytes is not null, "--key", TextOf(record.Key.Bytes));
        Add(record.Partition is not null, "--partition", $"{record.Partition}");
        Add(record.Partition is null && options.Partitioner is not null, "--partitioner", options.Partitioner?.Name);
        foreach (RecordHeader header in record.Headers ?? [])
        {
            Add(true, "--header", TextOf(header.Value) is { } value && !header.Key.Contains('=') ? $"{header.Key}={value}" : null);
        }

        string?[] lastWords = record.Value.Bytes is null ? [.. lateTopic] : [.. lateTopic, TextOf(record.Value.Bytes)];
        words.AddRange(record.Value.Bytes is null ? ["--tombstone"] : []);
        words.AddRange(lastWords.Length > 0 ? ["--", .. lastWords] : []);
        return words.Contains(null) ? null : words.ConvertAll(word => word!);

        void Add(bool isNeeded, string option, string? value)
        {
            if (isNeeded)
            {
                words.AddRange(value is null ? [null] : [.. ShellWords.Option(option, value)]);
            }
        }
    }

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } text && RecordLineWriter.IsText(text.Span) ? Encoding.UTF8.GetString(text.Span) : null;
}
