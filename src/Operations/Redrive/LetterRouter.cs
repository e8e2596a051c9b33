using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Findings;
using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Schemas.Serdes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>The record to send for a dead letter and its partition, or why the letter stays.</summary>
internal sealed record Route(StoredRecord? Record, TopicPartition Destination, string? Problem)
{
    public static Route Stays(string problem) => new(Record: null, Destination: default, problem);
}

/// <summary>Decides what is sent for each dead letter of a run, and where.</summary>
internal sealed class LetterRouter(KafkaClient client, RedriveOptions options, EnvelopeReader envelope, RecordWarnings warnings, CancellationToken cancellation)
{
    /// <summary>Follows each advice to use <c>--to</c>.</summary>
    public const string MixesTopics = "but mixes the records of different source topics";

    /// <summary>Headers can name any number of topics. The cache is cleared at this size.</summary>
    private const int MaxTopics = 10_000;

    /// <summary>The keys of one topic can take 70 MB.</summary>
    private const int MaxPlacements = 16;

    private const int MaxShownName = 300;
    private const string CopiesAdvice = "--copies sends the dead letter instead, which may lack data";

    private readonly RecordSource _reader = new(client, cancellation);
    private readonly Dictionary<string, FoundTopic> _topics = [];
    private readonly Dictionary<string, DestinationSettings> _settings = [];
    private readonly Dictionary<string, bool> _needsSchemaIds = [];
    private readonly Dictionary<string, KeyPlacement> _placements = [];

    /// <summary>Spring serializes a record again for its dead letter, which can lose fields and change bytes.</summary>
    private bool NeedsOriginal => options.Headers == LetterFormat.Spring && !options.SendsCopies;

    /// <summary>A topic's name for a message. A header can have any length.</summary>
    public static string Shorten(string name) => name.Length <= MaxShownName ? name : $"{name[..MaxShownName]}...";

    public async Task<Route> RouteAsync(DeadLetter letter)
    {
        if (!letter.HasTopic && options is { To: null, Envelope.TopicFrom: not null })
        {
            return Route.Stays(envelope.TopicOf(letter.Record).Problem!);
        }

        if (!letter.HasTopic && (options.To is null || NeedsOriginal))
        {
            string needed = NeedsOriginal ? "--copies --to TOPIC" : "--to TOPIC";
            return Route.Stays($"the headers give no usable source; {needed} sends such dead letters, {MixesTopics}");
        }

        string topic = options.To ?? letter.HomeTopic;
        if (await FindRefusalAsync(topic, letter) is { } refusal)
        {
            return Route.Stays(refusal);
        }

        (StoredRecord? record, string? problem) = await RestoreAsync(letter);
        if (record is null)
        {
            return Route.Stays(problem!);
        }

        // An empty dead letter that is sent as it is hides nothing from the search.
        if (letter.Record.SearchProblem is { } unsearched && !record.IsEmpty)
        {
            return Route.Stays(unsearched);
        }

        if (await LacksSchemaIdAsync(topic, record))
        {
            return Route.Stays($"the values of topic {topic} have a schema id, and its consumers cannot decode one without; --allow wrong-serializer sends them");
        }

        warnings.NoteHeaders(record);
        (int partition, string? doubt) = KeepsPartition(letter) ? (letter.Source.Partition, null) : await PlaceAsync(topic, letter, record);
        return doubt is null ? new Route(record.WithoutHeaders(options.DroppedHeaders), new TopicPartition(topic, partition), Problem: null) : Route.Stays(doubt);
    }

    /// <summary>The settings of an existing topic.</summary>
    public async ValueTask<DestinationSettings> SettingsOfAsync(string topic)
    {
        if (!_settings.TryGetValue(topic, out DestinationSettings? settings))
        {
            settings = await DestinationSettings.ReadAsync(client, topic, cancellation);
            _settings[topic] = settings;
        }

        return settings;
    }

    /// <summary>A retry topic may have other partitions than the first topic.</summary>
    private bool KeepsPartition(DeadLetter letter) => options.To is null && letter.FirstTopic is null;

    private async ValueTask<(int Partition, string? Doubt)> PlaceAsync(string topic, DeadLetter letter, StoredRecord record)
    {
        // Without a key, the place decides. A run then does what its preview showed, and the letters of one record stay together.
        int partitions = (await FindAsync(topic)).Partitions;
        int byPlace = (int)((letter.HasSource ? letter.SourceOffset : letter.Offset) % partitions);
        if (record.Key is not { } key || partitions == 1)
        {
            return (byPlace, null);
        }

        if (!_placements.TryGetValue(topic, out KeyPlacement? keys))
        {
            if (_placements.Count == MaxPlacements)
            {
                _placements.Remove(_placements.Keys.First());
            }

            keys = new KeyPlacement(options.Partitioner, options.DefaultPartitioner);
            await keys.SearchAsync(client, topic, isCompacted: false, cancellation);
            _placements[topic] = keys;
        }

        string? doubt = keys.FindDoubt(key, isTombstone: false, (name, value) => $"--{name} {value}");

        // Without compaction, the record belongs where the application's next record with its key will go.
        int? holder = keys.IsCompacted ? keys.HolderOf(key) : null;
        return (holder ?? keys.Partitioner.PartitionOf(key, partitions) ?? byPlace, doubt?.TrimEnd('.'));
    }

    private static bool HasOnlySchemaIds(StoredSample sample)
    {
        HashSet<bool> hasIds = [];
        foreach (byte[] batch in sample.Batches)
        {
            foreach (Record record in new RecordBatch(batch).Records())
            {
                // A Java long begins with a zero too.
                if (!record.IsValueNull)
                {
                    hasIds.Add(ImportedIds.IdOf(record.Value) is not null && record.Value is [_, 0, ..] and { Length: not sizeof(long) });
                }
            }
        }

        return hasIds.SetEquals([true]);
    }

    /// <summary>An original is what the topic had, even if it is a poison record. Only a dead letter's own bytes can be an envelope.</summary>
    private async ValueTask<bool> LacksSchemaIdAsync(string topic, StoredRecord record)
    {
        bool isOriginal = options.To is null && !options.SendsCopies && !options.Envelope.IsUsed;
        if (isOriginal || options.Allowed.Contains(FindingKind.WrongSerializer) || record.Value is not { } value || ImportedIds.IdOf(value) is not null)
        {
            return false;
        }

        if (!_needsSchemaIds.TryGetValue(topic, out bool needsIds))
        {
            StoredSample sample = await StoredSample.ReadAsync(client, topic, client.Time, cancellation);
            needsIds = sample.State == SampleState.Empty
                ? await StoredSubjects.ContainsAsync(client, WireFormat.SubjectOf(topic, isKey: false), cancellation)
                : HasOnlySchemaIds(sample);
            _needsSchemaIds[topic] = needsIds;
        }

        return needsIds && !record.Headers.Any(header => header.Key == WriterSchema.HeaderOf(isKey: false));
    }

    private async Task<string?> FindRefusalAsync(string topic, DeadLetter letter)
    {
        if (topic == options.Topic && options.Envelope.IsUsed)
        {
            return $"{options.Envelope.TopicFrom} names the dead-letter topic itself";
        }

        if (options.MayWrite?.Invoke(topic) == false)
        {
            return $"you may not write to topic {Shorten(topic)}";
        }

        FoundTopic found = await FindAsync(topic);
        if (found.Problem is not null)
        {
            return found.Problem;
        }

        if (KeepsPartition(letter) && letter.Source.Partition >= found.Partitions)
        {
            return $"there is no partition {letter.Source}";
        }

        if (options.Allowed.Contains(FindingKind.Compacted))
        {
            return null;
        }

        return (await SettingsOfAsync(topic)).IsCompacted switch
        {
            true => $"topic {topic} is compacted, so an old value could replace a newer one; --allow compacted sends them",
            null when !options.IsForShareGroups =>
                $"topic {topic} may be compacted, and finding out needs the right DescribeConfigs; --allow compacted sends them",
            _ => null,
        };
    }

    private async Task<(StoredRecord? Record, string? Problem)> RestoreAsync(DeadLetter letter)
    {
        if (options.Envelope.IsUsed)
        {
            return envelope.Open(letter.Record);
        }

        if (NeedsOriginal)
        {
            (StoredRecord? found, string? problem) = await FetchOriginalAsync(letter);
            return (found, found is null ? $"{problem}; {CopiesAdvice}" : null);
        }

        if (letter is { Record.IsEmpty: true, HasSource: true, FirstTopic: null } && options is { Headers: not null, SendsCopies: false })
        {
            (StoredRecord? found, string? problem) = await FetchOriginalAsync(letter);
            return (found, found is null ? $"the dead letter has neither key nor value, and {problem}" : null);
        }

        if (options.To is not null && letter.Record.IsEmpty && LetterFormat.Streams.Read(letter.Partition, letter.Record).HasSource)
        {
            return (null, "the dead letter has neither key nor value; --headers streams fetches the original");
        }

        if (options.To is not null && DeadLetter.TryRead(letter.Partition, letter.Record) is { HasRecord: false })
        {
            return (null, "the share group stored no copy of the record; a run without --to and --headers fetches the original");
        }

        if (!options.IsForShareGroups)
        {
            return (letter.SourceTimestamp is >= 0 and { } timestamp ? letter.Record with { Timestamp = timestamp } : letter.Record, null);
        }

        // Kafka's copy setting keeps neither headers nor timestamp, so only a dead letter with headers is certainly complete.
        if (letter.Record.Headers.Count == 0 && await FindOriginalAsync(letter) is { } original)
        {
            return (original, null);
        }

        if (letter.HasRecord)
        {
            return (letter.Record, null);
        }

        return (null, "the dead letter has no copy of the record, and its topic no longer has it");
    }

    /// <summary>The record that a framework's headers name.</summary>
    private async Task<(StoredRecord? Record, string? Problem)> FetchOriginalAsync(DeadLetter letter)
    {
        string topic = letter.Source.Topic;
        FoundTopic source = await FindAsync(topic);
        if (letter.Source.Partition >= source.Partitions)
        {
            return (null, $"the original cannot be read: {source.Problem ?? $"there is no partition {letter.Source}"}");
        }

        try
        {
            StoredRecord? found = await _reader.FindAsync(letter.Source, letter.SourceOffset, isOptional: false);
            if (found?.Offset != letter.SourceOffset)
            {
                return (null, $"topic {topic} no longer has the original");
            }

            bool isOriginal = NeedsOriginal ? found.Timestamp == letter.SourceTimestamp : await PrecedesAsync(found, letter);
            return isOriginal ? (found, null) : (null, $"the record at that offset of {topic} does not have the original's timestamp");
        }
        catch (Exception e) when (e is WireFormatException
            or KafkaException { Error: ErrorCode.TopicAuthorizationFailed or ErrorCode.CorruptMessage })
        {
            return (null, $"the original cannot be read: {e.Message.TrimEnd('.')}");
        }
    }

    /// <summary>The record of a dead letter in its topic; null if it is gone, or if the topic was recreated and has another record at that offset.</summary>
    private async Task<StoredRecord?> FindOriginalAsync(DeadLetter letter)
    {
        StoredRecord? found = await _reader.FindAsync(letter.Source, letter.SourceOffset, isOptional: letter.HasRecord);
        if (found?.Offset != letter.SourceOffset || (letter.HasRecord && !found.HasKeyAndValueOf(letter.Record)))
        {
            return null;
        }

        return await PrecedesAsync(found, letter) ? found : null;
    }

    /// <summary>Whether a record of the source was written before the dead letter.</summary>
    private async ValueTask<bool> PrecedesAsync(StoredRecord found, DeadLetter letter)
    {
        long deadLetteredMs = letter.Record.Timestamp;
        if (found.Timestamp <= deadLetteredMs)
        {
            return true;
        }

        if (found.Timestamp > deadLetteredMs + DeadLetterTimes.ClockSkewMs)
        {
            return false;
        }

        // Either its producer's clock is ahead or the topic is newer than the dead letter. An older record rules out the second.
        long start = await client.ListOffsetAsync(letter.Source, OffsetRequests.Earliest);
        StoredRecord? first = await _reader.FindAsync(letter.Source, start, isOptional: false);
        return first?.Timestamp <= deadLetteredMs;
    }

    private async ValueTask<FoundTopic> FindAsync(string topic)
    {
        // The broker judges a name, but it must fit into a request.
        if (topic.Length is 0 or > MaxShownName)
        {
            return Invalid(topic);
        }

        // Anyone who can write a dead letter chooses its headers.
        if (!options.IsForShareGroups && topic.StartsWith("__", StringComparison.Ordinal))
        {
            return new FoundTopic(0, $"topic {topic} counts as internal, because its name begins with __");
        }

        if (_topics.Count == MaxTopics)
        {
            _topics.Clear();
        }

        if (!_topics.TryGetValue(topic, out FoundTopic? found))
        {
            found = await DescribeAsync(topic);
            _topics[topic] = found;
        }

        return found;
    }

    private async Task<FoundTopic> DescribeAsync(string topic)
    {
        try
        {
            // A long-lived client may remember a former topic of this name.
            client.Metadata.Invalidate(topic);
            return await client.FindTopicAsync(topic, cancellation) is { } found
                ? new FoundTopic(found.Partitions.Count, Problem: null)
                : new FoundTopic(0, $"there is no topic {topic}");
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TopicAuthorizationFailed)
        {
            return new FoundTopic(0, $"you are not authorized to access topic {topic}");
        }
        catch (KafkaException e) when (e.Error == ErrorCode.InvalidTopicException)
        {
            return Invalid(topic);
        }
    }

    private static FoundTopic Invalid(string topic) => new(0, $"the topic name \"{Shorten(topic)}\" is invalid");

    private sealed record FoundTopic(int Partitions, string? Problem);
}
