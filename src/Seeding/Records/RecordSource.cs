using Compat.Operations.Records;
using Compat.Operations.States;
using Compat.Replication.Metadata;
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
            catch (SeedException e) when (file.IsOptional)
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
                Read(source, source.Entry.Options, FindChecked, batches.Add, cancellation);
                long count = batches.Records - before;
                string encoding = source.Subject is null ? "" : $" with the schema {source.Subject}";
                context.Inform($"{source.File.Path}: loaded {count} {(count == 1 ? "record" : "records")}{encoding}");
            }

            target.ReportExisting(source.File, existing);
        }

        batches.Flush();
        return Task.CompletedTask;
    }

    private void Check(RecordFile source, HashSet<string> filled, CancellationToken cancellation)
    {
        string path = source.File.Path;
        RecordFileOptions options = source.Entry.Options with { Warn = (line, text) => context.Warn($"{path}:{line}: {text}") };
        bool hasJson = false;
        Read(source, options, Find, Take, cancellation);
        string? schema = source.Topics.Select(schemas.FileResembling).OfType<string>().FirstOrDefault();
        if (hasJson && source.Subject is null && schema is not null)
        {
            string relative = Path.GetRelativePath(Path.GetDirectoryName(Path.GetFullPath(path))!, schema);
            context.Warn($"{path}: the values stay JSON. To encode them, use {options.Spell("schema", relative)}");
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

        void Take(RecordTopic topic, RecordLine record)
        {
            topic.Check(record, options);
            source.Subject ??= record.Value.Subject;
            hasJson |= record.Value.Bytes is { Span: [(byte)'{', ..] };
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
            string advice = name == source.File.Stem ? $" Rename the file, or use {source.Entry.Options.Spell("topic", "NAME")}." : "";
            throw new LineException(record.Line, $"{problem}.{advice}");
        }

        return new RecordTopic(name, declarations.Find(name), $"{source.File.Path}:{record.Line}", context.Config);
    }

    private void Read(
        RecordFile source,
        RecordFileOptions options,
        Func<string, RecordLine, RecordTopic> find,
        Action<RecordTopic, RecordLine> take,
        CancellationToken cancellation)
    {
        SeedFile file = source.File;
        try
        {
            using Stream text = options.Format == RecordFormat.Whole ? file.Open() : Unpacked.Open(file.Open());
            RecordTopic? topic = null;
            foreach (RecordLine record in RecordFiles.Read(text, options, new TimeText(_nowMs)))
            {
                cancellation.ThrowIfCancellationRequested();
                if (record.IsVoid)
                {
                    continue;
                }

                string name = source.Entry.Topic ?? record.Topic ?? file.Stem;
                if (name != topic?.Name)
                {
                    topic = find(name, record);
                }

                schemas.Encode(record, topic, source.Entry);
                take(topic, record);
            }
        }
        catch (LineException e)
        {
            throw SeedException.At(file.Path, e.Line, e.Reason, e);
        }
        catch (IOException e)
        {
            throw SeedException.At(file.Path, 0, e.Message, e);
        }
    }

    private sealed class RecordFile(SeedFile file, DeclaredFile entry)
    {
        public SeedFile File => file;

        public DeclaredFile Entry => entry;

        public HashSet<RecordTopic> Topics { get; } = [];

        /// <summary>The topics that no earlier file has.</summary>
        public List<string> FirstNamed { get; } = [];

        /// <summary>The subject of its first encoded value.</summary>
        public string? Subject { get; set; }
    }
}
