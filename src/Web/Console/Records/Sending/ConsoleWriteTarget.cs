using Compat.Client.Cluster;
using Compat.Log.Configuration;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Replication.Metadata;
using Compat.Schemas.Remote;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Sending;

/// <summary>A topic that a request writes to, with its user's rights. Deciding a format blocks.</summary>
internal sealed class ConsoleWriteTarget : WriteTarget
{
    /// <summary>A missing topic gets the partitions that the records name, up to this number.</summary>
    private const int MaxCreatedPartitions = 1000;

    private readonly ConsoleCall _call;

    public ConsoleWriteTarget(ConsoleCall call, string topic, IdOrigin ids = IdOrigin.Unknown)
        : base(topic, new WritePolicy { Ids = ids })
    {
        call.Caller.DemandTopic(AclOperation.Write, topic);
        _call = call;
        CreatesTopic = !call.Image.Topics.TryGet(topic, out TopicImage? existing);
        call.ExpectTopic(topic, existing);
        Partitions = existing?.Partitions.Length ?? call.Host.Config.Topics.DefaultPartitions;
        LogConfig config = call.Host.LogConfigOf(topic);
        Rules = new TopicRules
        {
            Partitions = CreatesTopic ? Math.Max(Partitions, MaxCreatedPartitions) : Partitions,
            IsCompacted = config.CleanupCompact,
            MaxBatchBytes = config.MaxMessageBytes,
            UsesTimestamps = config.MessageTimestampType == TimestampType.CreateTime,
            RetentionMs = config.CleanupDelete ? config.RetentionMs : -1,
            MaxPastMs = config.MessageTimestampBeforeMaxMs,
            MaxFutureMs = config.MessageTimestampAfterMaxMs,
        };
    }

    public bool CreatesTopic { get; }

    public int Partitions { get; }

    public override TopicRules Rules { get; }

    public override RemoteSchemas Registry => field ??= new CallSchemas(_call).Schemas;

    public override RemoteSchemas? RegistryOfIds => _call.Host.HasSchemas ? Registry : null;

    public override KafkaClient KeyReader => _call.Client;

    public override TopicFormat Decide(bool isKey, FormatChoice choice)
    {
        RemoteSchemas? registry = choice with { IgnoresStored = false } == default ? RegistryOfIds : Registry;
        if (CreatesTopic || choice.IgnoresStored)
        {
            return DecideBy(sample: null);
        }

        if (!_call.Caller.MayTopic(AclOperation.Read, Topic))
        {
            DenySample();
        }

        return DecideWithSample(DecideBy, _call.Client, _call.Host.Time, _call.Aborted);

        TopicFormat DecideBy(StoredSample? sample) => TopicFormat.Decide(registry, Topic, isKey, choice, sample);
    }

    /// <summary>Refuses an internal topic, and a missing one that the request may not create.</summary>
    public void DemandWritable()
    {
        if (TopicName.IsInternal(Topic))
        {
            throw ConsoleException.Of(ErrorCode.InvalidTopicException, $"Only the broker writes to {Topic}.");
        }

        if (!CreatesTopic)
        {
            return;
        }

        if (TopicName.ReasonInvalid(Topic) is { } problem)
        {
            throw ConsoleException.Of(ErrorCode.InvalidTopicException, problem);
        }

        if (!_call.Flag("create", _call.Host.Config.Topics.AutoCreateEnable))
        {
            string missing = $"There is no topic {Topic}. Create it first, or add create=true.";
            throw ConsoleException.Of(ErrorCode.UnknownTopicOrPartition, missing, "auto.create.topics.enable");
        }

        if (!_call.Caller.MayCluster(AclOperation.Create))
        {
            _call.Caller.DemandTopic(AclOperation.Create, Topic);
        }
    }
}
