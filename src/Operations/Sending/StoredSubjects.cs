using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.Pulling;
using Compat.Schemas.Registry;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Sending;

/// <summary>Looks for a subject in the registry's topic, for a writer that does not know the registry's address.</summary>
public static class StoredSubjects
{
    private const int MaxSeconds = 5;

    /// <summary>Whether a schema was registered for the subject. False if the topic is missing or cannot be read in time.</summary>
    public static async Task<bool> ContainsAsync(KafkaClient client, string subject, CancellationToken cancellation)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(MaxSeconds), client.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
        try
        {
            return await client.FindTopicAsync(PulledSchemas.Topic, stop.Token) is not null && await ScanAsync(client, subject, stop.Token);
        }
        catch (Exception e) when (e is KafkaException or WireFormatException or OperationCanceledException)
        {
            // A producer need not have the right to read.
            cancellation.ThrowIfCancellationRequested();
            return false;
        }
    }

    private static async Task<bool> ScanAsync(KafkaClient client, string subject, CancellationToken cancellation)
    {
        var partition = new TopicPartition(PulledSchemas.Topic, 0);
        List<PartitionRange> ranges = await RangeReader.ListAsync(client, [partition], cancellation);
        await using var reader = new RangeReader(client, new ReaderOptions(), ranges);
        while (await reader.ReadAsync(cancellation) is { } records)
        {
            foreach (Record record in records)
            {
                if (SubjectOf(record.Key) == subject)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static string? SubjectOf(ReadOnlySpan<byte> key)
    {
        try
        {
            return RecordKey.Read(key) is { Type: RecordKey.Schema } schema ? schema.Subject : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            // Any client can write to the topic.
            return null;
        }
    }
}
