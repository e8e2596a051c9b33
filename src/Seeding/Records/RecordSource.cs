using Compat.Operations.Findings;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Replication.Metadata;
using Compat.Schemas.Serdes;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Text.Times;

namespace Compat.Seeding.Records;

/// <summary>Files of records. They are read twice, to check and to write them, so memory does not depend on their size.</summary>
internal sealed class RecordSource(DeclarationSet declarations, SeedSchemas schemas, SeedContext context) : ISeedSource
{
    private readonly List<RecordFile> _files = [];
    private readonly Dictionary<string, RecordTopic> _topics = [];
    private readonly long _nowMs = context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public IEnumerable<string> Topics => _topics.Keys;

    /// <summary>Checks the files, and declares the topics that nothing else declares. The set must have all other declarations.</summary>
    /// <exception cref="SeedException">A record is invalid.</exception>
    public void Check(IEnumerable<SeedFile> files, IEnumerable<string> topicsOfStates, CancellationToken cancellation)
    {
        // Optional files come last, and get only the topics that no other file fills.
        HashSet<string> filled = [.. topicsOfStates];
        foreach (SeedFile file in files.OrderBy(file => file.IsOptional))
        {
            DeclaredFile entry = declarations.Files.GetValueOrDefault(Path.GetFullPath(file.Path)) ?? DeclaredFile.Default(file.Path);
            var source = new RecordFile(file, entry);
            try
            {
                Check(source, filled, cancellation);
                _files.Add(source);
            }
            catch (SeedException e) when (MaySkip(source, filled, e))
            {
                source.FirstNamed.ForEach(name => _topics.Remove(name));
                context.Warn($"Not loaded: {e.Message}");
            }
        }

        foreach (RecordTopic topic in _topics.Values)
        {
            topic.Declare(declarations);
        }
    }

    /// <inheritdoc/>
    public Task FillAsync(SeedTarget target, CancellationToken cancellation)
    {
        using var batches = new OpenBatches(target, _nowMs);
        foreach (RecordFile source in _files)
        {
            List<string> existing = [.. source.Topics.Select(topic => topic.Name).Where(name => !target.IsNew(name))];
            if (existing.Count < source.Topics.Count)
            {
                long before = batches.Records;
                Read(source, WriteWarnings.Silent(), FindChecked, Write, cancellation);
                long count = batches.Records - before;
                string encoding = source.Subject is null ? "" : $" with the schema {source.Subject}";
                context.Inform($"{source.File.Path}: loaded {count} {(count == 1 ? "record" : "records")}{encoding}");
            }

            target.ReportExisting(source.File, existing);
        }

        batches.Flush();
        return Task.CompletedTask;

        void Write(TopicWrite write, RecordLine record)
        {
            write.Plan.Prepare(record);
            batches.Add(write.Topic, record);
        }
    }

    /// <summary>A line for each checked file and topic.</summary>
    public IEnumerable<string> Describe() => _files.SelectMany(source => source.Descriptions);

    /// <inheritdoc/>
    public void Compare(SeedTarget? target, CancellationToken cancellation)
    {
        foreach (RecordFile source in _files)
        {
            if (source.PlainTopics.Find(HasSchema) is { } found && !source.Entry.Options.Allowed.Contains(FindingKind.AlteredData))
            {
                Func<string, string, string> spell = source.Entry.Options.File.Spell;
                throw SeedException.At(source.File.Path, 0, $"The registry has {found.ValueSubject}, but the values have no schema file. "
                    + $"To encode them, use {spell("schema", "FILE")}. To store them as written, use {spell("valueFormat", "text")}");
            }
        }

        bool HasSchema(RecordTopic topic) => target?.IsNew(topic.Name) != false && schemas.WillHave(topic.ValueSubject, target, cancellation);
    }

    /// <summary>A folder may have files for other programs. A valid file is none of those, nor is the only file of a topic that has a declaration or a schema.</summary>
    private bool MaySkip(RecordFile source, HashSet<string> filled, SeedException error)
    {
        string topic = source.Entry.Topic ?? source.File.Stem;
        bool isDeclared = (declarations.Find(topic) is { IsImplied: false } || HasSchemaFile(topic)) && !filled.Contains(topic);
        return source.File.IsOptional && !isDeclared && error.InnerException is not LineException { Finding: not null };

        bool HasSchemaFile(string name) => schemas.HasFile(WireFormat.SubjectOf(name, isKey: false)) || schemas.HasFile(WireFormat.SubjectOf(name, isKey: true));
    }

    private void Check(RecordFile source, HashSet<string> filled, CancellationToken cancellation)
    {
        string path = source.File.Path;
        RecordFileOptions options = source.Entry.Options.File;
        var warnings = new WriteWarnings((line, text) => context.Warn($"{path}:{line}: {text}"), options.Spell) { Allowed = source.Entry.Options.Allowed };
        foreach (TopicWrite write in Read(source, warnings, Find, Take, cancellation))
        {
            Complete(source, write);
        }

        RecordTopic Find(string name, RecordLine record)
        {
            if (!source.File.IsOptional)
            {
                filled.Add(name);
            }
            else if (filled.Contains(name))
            {
                throw new LineException(0, $"Another file fills the topic {name}. To load both, use {options.Spell("topic", name)}.");
            }

            if (!_topics.TryGetValue(name, out RecordTopic? topic))
            {
                topic = Create(name, source, record);
                _topics[name] = topic;
                source.FirstNamed.Add(name);
            }

            source.Topics.Add(topic);
            return topic;
        }

        static void Take(TopicWrite write, RecordLine record)
        {
            write.Plan.Add(record);
            write.HasText |= record.Value.Bytes is { Span: [>= (byte)'\t', ..] };
        }
    }

    private static void Complete(RecordFile source, TopicWrite write)
    {
        write.Topic.GrowTo(write.Plan.NeededPartitions);
        source.Subject ??= write.Target.UsedSubject;
        string load = $"{source.File.Path}: Load {WritePlan.Counted(write.Plan.Count, "record")} into {write.Topic.Name}.";
        source.Descriptions.Add(string.Join(' ', write.Plan.Describe().Prepend(load)));
        bool isUndecided = write.Target is { UsedSubject: null, Options.Value.Format: PayloadFormat.Auto };
        if (write.HasText && isUndecided && !write.Target.HasSchemaFile(isKey: false))
        {
            source.PlainTopics.Add(write.Topic);
        }
    }

    private RecordTopic FindChecked(string name, RecordLine record) =>
        _topics.GetValueOrDefault(name) ?? throw new LineException(record.Line, "The file changed while it was loaded.");

    private RecordTopic Create(string name, RecordFile source, RecordLine record)
    {
        string? problem = name switch
        {
            { Length: > TopicName.MaxLength } => $"A topic's name has at most {TopicName.MaxLength} characters",
            _ when TopicName.IsInternal(name) || name == TopicName.ClusterMetadata => $"The topic {name} is internal",
            _ when _topics.Count == RecordTopic.MaxImplied => $"The files name more than {RecordTopic.MaxImplied} topics",
            _ => TopicName.ReasonInvalid(name),
        };
        if (problem is not null)
        {
            string advice = name == source.File.Stem ? $" Rename the file, or use {source.Entry.Options.File.Spell("topic", "NAME")}." : "";
            throw new LineException(record.Line, $"{problem}.{advice}");
        }

        return new RecordTopic(name, declarations.Find(name), $"{source.File.Path}:{record.Line}", context.Config);
    }

    /// <summary>Each pass has its own plans, because the schemas get their final ids between the passes.</summary>
    private List<TopicWrite> Read(
        RecordFile source,
        WriteWarnings warnings,
        Func<string, RecordLine, RecordTopic> find,
        Action<TopicWrite, RecordLine> take,
        CancellationToken cancellation)
    {
        SeedFile file = source.File;
        try
        {
            Dictionary<string, TopicWrite> writes = [];
            foreach (RecordLine record in source.Entry.Options.ReadRecords(file.Open(), new TimeText(_nowMs), warnings))
            {
                cancellation.ThrowIfCancellationRequested();
                if (record.IsVoid)
                {
                    warnings.Note(WritePlan.SkippedNote);
                    continue;
                }

                string name = TopicOf(record);
                if (!writes.TryGetValue(name, out TopicWrite? write))
                {
                    RecordTopic topic = find(name, record);
                    var target = new SeedWriteTarget(topic, source.Entry, schemas);
                    write = new TopicWrite(topic, target, new WritePlan(target, target.Options, warnings, _nowMs));
                    writes[name] = write;
                }

                take(write, record);
            }

            warnings.DecideDoubts();
            return [.. writes.Values];
        }
        catch (LineException e)
        {
            throw SeedException.At(file.Path, e.Line, e.Reason, e);
        }
        catch (IOException e)
        {
            throw SeedException.At(file.Path, 0, e.Message, e);
        }

        string TopicOf(RecordLine record) => source.Entry.Topic ?? record.Topic ?? file.Stem;
    }

    private sealed record TopicWrite(RecordTopic Topic, SeedWriteTarget Target, WritePlan Plan)
    {
        public bool HasText { get; set; }
    }

    private sealed class RecordFile(SeedFile file, DeclaredFile entry)
    {
        public SeedFile File => file;

        public DeclaredFile Entry => entry;

        public HashSet<RecordTopic> Topics { get; } = [];

        /// <summary>The topics that no earlier file has.</summary>
        public List<string> FirstNamed { get; } = [];

        public List<string> Descriptions { get; } = [];

        /// <summary>The topics that get text without a schema file or a chosen format.</summary>
        public List<RecordTopic> PlainTopics { get; } = [];

        /// <summary>The subject of its first encoded value.</summary>
        public string? Subject { get; set; }
    }
}
