using Compat.Brokers.Configuration;
using Compat.Log.Configuration;
using Compat.Operations.Records;
using Compat.Schemas.Serdes;
using Compat.Seeding.Declarations;

namespace Compat.Seeding.Records;

/// <summary>A topic that files have records for, and the rules that its declaration sets for them.</summary>
internal sealed class RecordTopic
{
    /// <summary>The limit of topics in all files, and of the partitions of a topic that nothing declares.</summary>
    public const int MaxImplied = 10_000;

    private readonly DeclaredTopic _declared;
    private readonly bool _needsKeys;
    private int _partitions;

    public RecordTopic(string name, DeclaredTopic? declared, string origin, BrokerConfig config)
    {
        _declared = declared ?? new DeclaredTopic(name, origin) { IsImplied = true, Configs = name == SchemasTopic.Name ? SchemasTopic.Settings() : [] };
        _partitions = _declared.Partitions > 0 ? _declared.Partitions : name == SchemasTopic.Name ? 1 : config.Topics.DefaultPartitions;
        LogConfig log = _declared.Configs.Count == 0 ? config.Topics.Log : config.OfTopic(_declared.Configs);
        (_needsKeys, MaxBatchBytes) = (log.CleanupCompact, Math.Min(log.MaxMessageBytes, log.SegmentBytes));
    }

    public string Name => _declared.Name;

    public string KeySubject => field ??= WireFormat.SubjectOf(Name, isKey: true);

    public string ValueSubject => field ??= WireFormat.SubjectOf(Name, isKey: false);

    public int MaxBatchBytes { get; }

    /// <summary>Refuses what the broker would refuse from a producer.</summary>
    /// <exception cref="LineException">The record does not fit the topic.</exception>
    public void Check(RecordLine record, RecordFileOptions options)
    {
        if (record.Partition is { } partition && partition >= _partitions)
        {
            _partitions = _declared.IsImplied && partition < MaxImplied ? partition + 1 : throw new LineException(record.Line, _declared.IsImplied
                ? $"The partition {partition} needs a declaration of the topic {Name}. Without one, a topic has at most {MaxImplied} partitions."
                : $"The topic {Name} has no partition {partition}: {_declared.Origin} gives it {_partitions}. Declare more partitions, or remove the record's partition.");
        }

        if (_needsKeys && record.Key.Bytes is null)
        {
            string advice = record.IsEvent ? $" Use {options.Spell(RecordFileOptions.KeyFieldName, "FIELD")}." : "";
            throw new LineException(record.Line, $"The record needs a key, because the topic {Name} is compacted.{advice}");
        }

        long size = record.BatchSize();
        if (size > MaxBatchBytes)
        {
            throw new LineException(
                record.Line, $"The record needs {size} bytes, and the topic {Name} takes {MaxBatchBytes}. Raise its max.message.bytes.");
        }
    }

    /// <summary>Declares the topic, with the partitions that its records need, unless something else does.</summary>
    public void Declare(DeclarationSet declarations)
    {
        if (_declared.IsImplied)
        {
            declarations.Add(new DeclaredTopic(Name, _declared.Origin) { IsImplied = true, Partitions = _partitions, Configs = _declared.Configs });
        }
    }
}
