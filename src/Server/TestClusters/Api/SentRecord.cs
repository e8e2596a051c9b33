using System.Text.Json;
using Compat.Client.Producing;
using Compat.Operations.Findings;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Platform.Processes;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Testing.Records;

namespace Compat.Server.TestClusters.Api;

/// <summary>Encodes the record of one <c>send</c>.</summary>
internal sealed class SentRecord(TestKafka kafka, SendRequest request)
    : WriteTarget(request.Topic, new WritePolicy { EncodesOnlyOnRequest = true, Ids = IdOrigin.Test })
{
    public override RemoteSchemas Registry { get; } = ClusterRegistry.OpenSchemas(kafka);

    public override TopicFormat Decide(bool isKey, FormatChoice choice) => DecideWithSample(
        sample => TopicFormat.Decide(Registry, Topic, isKey, choice, sample), kafka.Client.Requests, HostMachine.RunningTime, kafka.Disposing);

    /// <summary>Reading the stored records blocks, so that gets its own thread.</summary>
    public async Task<ProducerRecord> EncodeAsync()
    {
        RecordLine line = RecordJson.Parse(request.Key, request.Value, request.Headers);
        line.Partition = request.Partition;
        line.Timestamp = request.Timestamp;
        var key = new FormatChoice(RecordJson.FormatOf("keyFormat", request.KeyFormat), request.KeySubject, request.KeyMessage);
        var value = new FormatChoice(RecordJson.FormatOf("valueFormat", request.ValueFormat), request.ValueSubject, request.ValueMessage);
        line.Key.Subject = OwnSubjectOf(key);
        line.Value.Subject = OwnSubjectOf(value);
        var options = new WriteOptions(new RecordFileOptions(RecordFormat.Json)) { Key = key, Value = value };
        var warnings = new WriteWarnings((_, text) => kafka.Warn($"A record for {Topic}: {text}"), Spell)
        {
            OnFinding = (kind, text) => kafka.Found(kind, $"A record for {Topic}: {text}"),
        };
        LostBytes.Check(line, warnings, "To send a record of this cluster again, pass its bytes.");
        var plan = new WritePlan(this, options, warnings, nowMs: 0);
        if (key.Format.NeedsSchema() || value.Format.NeedsSchema())
        {
            await LineReader.RunOnThread(() => plan.Check([line]));
        }
        else
        {
            plan.Check([line]);
        }

        CheckMissedSchemas();
        return line.ToRecord(request.Topic);
    }

    /// <summary>A subject without a format acts as in a record's JSON: the stored records have no say.</summary>
    private static string? OwnSubjectOf(FormatChoice choice) => choice.Format.NeedsSchema() ? null : choice.Subject;

    private static string Spell(string option, string value) =>
        option == WriteOptions.MatchStoredName ? "a subject without a format" : $"{option}={value}";

    private static bool IsPlainObject(JsonElement? member, string? subject, string? format) =>
        member is { ValueKind: JsonValueKind.Object } json && subject is null && format is null && !json.TryGetProperty("base64", out _);

    private void CheckMissedSchemas()
    {
        if (IsPlainObject(request.Value, request.ValueSubject, request.ValueFormat)
            && InputCheck.FindMissedSchema(kafka, Topic, isKey: false) is { } plainValue)
        {
            kafka.Found(FindingKind.WrongSerializer, $"{plainValue} Name the value's subject, or send a string if that is intended.");
        }

        if (IsPlainObject(request.Key, request.KeySubject, request.KeyFormat)
            && InputCheck.FindMissedSchema(kafka, Topic, isKey: true) is { } plainKey)
        {
            kafka.Found(FindingKind.WrongSerializer, $"{plainKey} Name the key's subject, or send a string if that is intended.");
        }
    }
}
