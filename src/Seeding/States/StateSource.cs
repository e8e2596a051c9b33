using Compat.Brokers.Configuration;
using Compat.Operations.Redrive;
using Compat.Operations.States;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Wire.Records;

namespace Compat.Seeding.States;

/// <summary>A state file. Its topics, users and settings become declarations. Its records and group positions go only into topics that this start creates.</summary>
internal sealed class StateSource : ISeedSource
{
    private const string ProgressKind = "records of redrive progress";
    private const string ProgressReason = $"{RedriveProgress.TopicName} exists. A redrive may repeat records";

    private readonly SeedFile _file;
    private readonly StateReader _reader;
    private readonly bool _fillsSchemas;
    private SchemaSet? _schemas;

    private StateSource(SeedFile file, StateReader reader, bool fillsSchemas)
    {
        _file = file;
        _reader = reader;
        _fillsSchemas = fillsSchemas;
    }

    public string Path => _file.Path;

    public bool HasSchemas => Topics.Contains(SchemasTopic.Name);

    /// <inheritdoc/>
    public IEnumerable<string> Topics => _reader.State.Topics.Select(topic => topic.Name);

    /// <summary>Checks the files, and adds what they declare.</summary>
    /// <exception cref="SeedException">A file is invalid, or does not fit the others.</exception>
    public static List<StateSource> Check(IEnumerable<SeedFile> files, DeclarationSet declarations, SeedContext context, CancellationToken cancellation)
    {
        List<StateSource> sources = [];
        Dictionary<string, string> owners = [];
        var declared = new StateDeclarations(declarations, context);
        foreach (SeedFile file in files)
        {
            StateReader reader;
            try
            {
                reader = StateReader.Check(file.Open, cancellation);
            }
            catch (IOException e)
            {
                throw SeedException.At(file.Path, 0, e.Message, e);
            }

            // Several states may have schemas. SchemaSource merges those of the later ones.
            bool fillsSchemas = !owners.ContainsKey(SchemasTopic.Name);
            var source = new StateSource(file, reader, fillsSchemas);
            Dictionary<string, string> inherited = declared.InheritedBy(reader.State, file.Path);
            List<SavedTopic> topics = reader.State.Topics.FindAll(source.Owns);
            foreach (SavedTopic topic in topics)
            {
                if (!owners.TryAdd(topic.Name, file.Path))
                {
                    string reason = $"The topic {topic.Name} is also in {owners[topic.Name]}. Load only one of the two states.";
                    throw SeedException.At(file.Path, 0, reason);
                }

                declared.AddTopic(topic, file.Path, inherited);
            }

            declared.AddSettingsAndAccess(reader.State, file.Path);
            sources.Add(source);
        }

        return sources;
    }

    /// <summary>Reports new dead-letter topics whose redrive progress is not loaded, because an existing topic takes no records.</summary>
    public static void ReportLostProgress(SavedState state, string file, Func<string, bool> isNew, SeedContext context)
    {
        if (!state.Topics.Exists(topic => topic.Name == RedriveProgress.TopicName) || isNew(RedriveProgress.TopicName))
        {
            return;
        }

        IEnumerable<string> names = state.Topics.Where(RedriveProgress.IsNeededBy).Select(topic => topic.Name).Where(isNew);
        context.LeaveOut(file, ProgressKind, names, ProgressReason);
    }

    /// <summary>The state's schemas. The first call reads the file again.</summary>
    public SchemaSet ReadSchemas(CancellationToken cancellation) => _schemas ??= CopySchemas(cancellation);

    /// <summary>Reads the state's schemas into a set that the caller may change.</summary>
    public SchemaSet CopySchemas(CancellationToken cancellation)
    {
        var schemas = new SchemaSet();
        if (HasSchemas)
        {
            Load(Replay, nowMs: 0, cancellation);
        }

        return schemas;

        void Replay(SavedTopic topic, int partition, Memory<byte> batches)
        {
            if (topic.Name == SchemasTopic.Name && partition == 0)
            {
                SchemasLog.Replay(batches, schemas);
            }
        }
    }

    /// <inheritdoc/>
    public Task FillAsync(SeedTarget target, CancellationToken cancellation)
    {
        target.ReportExisting(_file, [.. Topics.Where(topic => !target.IsNew(topic) && topic != SchemasTopic.Name)]);
        List<SavedTopic> topics = _reader.State.Topics.FindAll(topic => Owns(topic) && target.IsNew(topic.Name));
        if (topics.Count == 0)
        {
            return Task.CompletedTask;
        }

        ReportLostProgress(_reader.State, _file.Path, target.IsNew, target.Context);

        // No setting marks the dead-letter topic of a framework, so only the keys of the progress name it.
        List<string> unmarked = [.. topics.Where(topic => !RedriveProgress.IsNeededBy(topic)).Select(topic => topic.Name)];
        HashSet<string> withoutProgress = [.. unmarked];
        Load(Append, target.Context.Time.GetUtcNow().ToUnixTimeMilliseconds(), cancellation);
        if (unmarked.Except(withoutProgress).ToList() is [_, ..] redriven)
        {
            target.Context.Warn($"{_file.Path}: {ProgressKind} are left out ({SeedText.List(redriven, max: 10)}), because {ProgressReason}");
        }

        foreach (SavedTopic topic in topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                if (topic.Partitions[index].Start > 0)
                {
                    target.Fill(topic.Name, index).StartAt(topic.Partitions[index].Start);
                }
            }
        }

        target.Context.Inform($"{_file.Path}: loaded {topics.Count} {(topics.Count == 1 ? "topic" : "topics")}");
        return Task.CompletedTask;

        void Append(SavedTopic topic, int partition, Memory<byte> batches)
        {
            if (Owns(topic) && target.IsNew(topic.Name))
            {
                target.Fill(topic.Name, partition).Append(batches);
            }
            else if (topic.Name == RedriveProgress.TopicName)
            {
                RemoveRedriven(withoutProgress, batches);
            }
        }
    }

    /// <inheritdoc/>
    public Task FinishAsync(SeedTarget target, CancellationToken cancellation) => GroupPositions.ApplyAsync(_reader.State.Groups, _file.Path, target, cancellation);

    private static void RemoveRedriven(HashSet<string> topics, ReadOnlyMemory<byte> progress)
    {
        while (RecordBatch.TryReadSize(progress.Span, out int size) && size <= progress.Length)
        {
            foreach (Record record in new RecordBatch(progress).Records())
            {
                topics.Remove(ProgressTopic.TopicOf(record.Key));
            }

            progress = progress[size..];
        }
    }

    private bool Owns(SavedTopic topic) => _fillsSchemas || topic.Name != SchemasTopic.Name;

    private void Load(BatchSink sink, long nowMs, CancellationToken cancellation)
    {
        try
        {
            _reader.Load(sink, nowMs, cancellation);
        }
        catch (IOException e)
        {
            throw SeedException.At(_file.Path, 0, e.Message, e);
        }
    }
}
