using System.Text.Json;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Platform.Processes;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Testing.Records;

namespace Compat.Server.TestClusters.Api;

/// <summary>Encodes the record of one <c>send</c>.</summary>
internal sealed class SentRecord(TestKafka kafka, SendRequest request)
{
    private readonly RemoteSchemas _schemas = ClusterRegistry.OpenSchemas(kafka);

    public async Task<ProducerRecord> EncodeAsync()
    {
        RecordLine line = RecordJson.Parse(request.Key, request.Value, request.Headers);
        line.Partition = request.Partition;
        line.Timestamp = request.Timestamp;
        await ApplyAsync(line.Key, isKey: true, new(RecordJson.FormatOf("keyFormat", request.KeyFormat), request.KeySubject, request.KeyMessage));
        await ApplyAsync(line.Value, isKey: false, new(RecordJson.FormatOf("valueFormat", request.ValueFormat), request.ValueSubject, request.ValueMessage));
        new RecordEncoder(_schemas, request.Topic, warning => kafka.Warn($"A record for {request.Topic}: {warning}")).Encode(line);
        if (request is { Value: { ValueKind: JsonValueKind.Object } value, ValueSubject: null, ValueFormat: null } && !value.TryGetProperty("base64", out _))
        {
            WarnIfTopicHasSchema();
        }

        return line.ToRecord(request.Topic);
    }

    private async Task ApplyAsync(LinePart part, bool isKey, FormatChoice choice)
    {
        if (choice.Format.NeedsSchema())
        {
            StoredSample stored = await StoredSample.ReadAsync(kafka.Client.Requests, request.Topic, HostMachine.Time, kafka.Disposing);
            TopicFormat.Decide(_schemas, request.Topic, isKey, choice, stored).ApplyTo(part);
            return;
        }

        part.Format = choice.Format;
        part.Subject = choice.Subject;
        part.Message = choice.Message;
    }

    // The value is not serialized unasked, because a test may send an unreadable record on purpose.
    private void WarnIfTopicHasSchema()
    {
        if (!RecordDecoding.HasSchemas(kafka) || kafka.Brokers.Any(broker => broker.Awake is null || broker.IsIsolated))
        {
            return;
        }

        try
        {
            if (TopicFormat.Decide(_schemas, request.Topic, isKey: false) is { Schema: not null } format)
            {
                kafka.Warn($"The test has sent plain JSON to {request.Topic}, whose values are {format.Description}. "
                    + "Name the value's subject, or send a string if that is intended.");
            }
        }
        catch (Exception e) when (e is RegistryClientException or SchemaException)
        {
            // Plain JSON can be sent without the registry.
        }
    }
}
