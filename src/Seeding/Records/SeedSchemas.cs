using Compat.Brokers.Configuration;
using Compat.Operations.Sending;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Merging;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Seeding.Sources;
using Compat.Seeding.States;

namespace Compat.Seeding.Records;

/// <summary>
/// The schema files of a start. The check registers them in an empty registry. <see cref="Compare"/> registers them again in a copy of
/// the broker's, which decides the ids. Their records are appended last, because they cannot be taken back.
/// </summary>
internal sealed class SeedSchemas : ISeedSource
{
    private const int MaxNamed = 10;

    private readonly ILookup<string, SeedFile> _bySubject;
    private readonly Dictionary<string, Choice> _chosen = [];
    private readonly States.SchemaSource _states;
    private readonly SeedContext _context;
    private readonly Func<string, IEnumerable<string>> _list;
    private Scratch? _scratch;
    private RemoteSchemas? _present;

    public SeedSchemas(
        IEnumerable<SeedFile> files, States.SchemaSource states, SeedContext context, Func<string, IEnumerable<string>> list)
    {
        _bySubject = files.ToLookup(SubjectOf);
        _states = states;
        _context = context;
        _list = list;
    }

    /// <inheritdoc/>
    public IEnumerable<string> Topics => [];

    public RemoteSchemas Registered => Registry.Schemas;

    private Scratch Registry => _scratch ??= CreateScratch(new SchemaSet());

    public bool HasFile(string subject) => _bySubject.Contains(subject);

    /// <summary>Registers the declared file of a subject, or else the file with its name.</summary>
    /// <exception cref="SchemaException">No file has the subject.</exception>
    /// <exception cref="SeedException">The schema is invalid.</exception>
    public void Provide(string subject, string? declaredPath)
    {
        if (declaredPath is not null)
        {
            Add(subject, new Choice(declaredPath, IsOptional: false));
            return;
        }

        if (!_chosen.ContainsKey(subject) && !HasFile(subject))
        {
            throw new SchemaException($"The record or its entry names a schema, but no file has {SchemaJson.Quote(subject)}. "
                + "Add a schema file with that name, give the bytes as value_base64 or key_base64, or use compat pull.");
        }

        foreach (SeedFile file in _bySubject[subject])
        {
            Add(subject, new Choice(file.Path, IsOptional: false));
        }
    }

    /// <summary>Whether the broker, a state or another file's entry gives a subject a schema.</summary>
    public bool WillHave(string subject, SeedTarget? target, CancellationToken cancellation)
    {
        try
        {
            _present ??= CreateScratch(_states.Predict(target, cancellation)).Schemas;
            return _chosen.ContainsKey(subject) || _present.TryFindLatest(subject, out _) is not null;
        }
        catch (SeedException)
        {
            // Only a source that needs the registry stops the start for it.
            return false;
        }
    }

    /// <summary>Checks the files that no record has used. One that others import gets no subject of its own.</summary>
    /// <param name="topics">The topics that have record files.</param>
    public void CheckRest(IEnumerable<string> topics)
    {
        List<SeedFile> files = [.. _bySubject.SelectMany(group => group)];
        HashSet<string> covered = [.. _chosen.Values.Select(choice => Path.GetFullPath(choice.Path))];
        covered.UnionWith([.. covered.Concat(files.Select(file => file.Path)).SelectMany(path => Registry.Files.ImportedBy(path))]);
        foreach (SeedFile file in files.Where(file => NamesSubject(file) || !covered.Contains(Path.GetFullPath(file.Path))))
        {
            Attempt(file.IsOptional, () => Add(SubjectOf(file), new Choice(file.Path, file.IsOptional)));
        }

        if (topics.Contains(SchemasTopic.Name))
        {
            const string Reason = "Schema files cannot be loaded beside a record file for the topic _schemas. Remove one of them.";
            foreach (Choice choice in _chosen.Values)
            {
                Attempt(choice.IsOptional, () => throw SeedException.At(choice.Path, 0, Reason));
            }

            _chosen.Clear();
        }
    }

    /// <inheritdoc/>
    public void Compare(SeedTarget? target, CancellationToken cancellation)
    {
        _scratch = _chosen.Count == 0 ? null : CreateScratch(_states.Predict(target, cancellation));
        foreach ((string subject, Choice choice) in _chosen.ToList())
        {
            cancellation.ThrowIfCancellationRequested();
            _chosen.Remove(subject);
            Attempt(choice.IsOptional, () => Add(subject, choice));
        }
    }

    /// <inheritdoc/>
    public async Task FinishAsync(SeedTarget target, CancellationToken cancellation)
    {
        if (_scratch?.Store.Records is [_, ..] records)
        {
            await SchemasLog.AppendAsync(target, records, cancellation);
            _context.Inform($"The schema files are registered as {SeedText.List(_chosen.Keys, MaxNamed)}");
        }
    }

    private static string NameOf(SeedFile file) =>
        file.Stem.EndsWith(".schema", StringComparison.OrdinalIgnoreCase) ? Path.GetFileNameWithoutExtension(file.Stem) : file.Stem;

    private static bool NamesSubject(SeedFile file) => NameOf(file).Split('-') is [_, .., "key" or "value"];

    private static string SubjectOf(SeedFile file) => NamesSubject(file) ? NameOf(file) : WireFormat.SubjectOf(NameOf(file), isKey: false);

    private void Add(string subject, Choice choice)
    {
        if (_chosen.TryGetValue(subject, out Choice? earlier))
        {
            if (earlier.Path != choice.Path && Path.GetFullPath(earlier.Path) != Path.GetFullPath(choice.Path))
            {
                throw SeedException.At(choice.Path, 0, $"{earlier.Path} is also the schema of {subject}. Rename or remove one of them.");
            }

            return;
        }

        try
        {
            Registry.Files.Register(subject, choice.Path);
        }
        catch (SchemaException e)
        {
            throw SeedException.At(choice.Path, 0, e.Message, e);
        }

        _chosen[subject] = choice;
    }

    private void Attempt(bool isOptional, Action step)
    {
        try
        {
            step();
        }
        catch (SeedException e) when (isOptional)
        {
            _context.Warn($"Not loaded: {e.Message}");
        }
    }

    private Scratch CreateScratch(SchemaSet schemas)
    {
        var store = new OfflineRegistry(schemas, new RegistryOptions
        {
            DefaultCompatibility = _context.Config.Registry.DefaultCompatibility,
            ValidatesNewSchemas = _context.Config.Registry.ValidatesNewSchemas,
            MaxRecordBytes = SchemasTopic.MaxRecordBytes,
        });
        var client = new RegistryClient(store);
        return new Scratch(store, new SchemaFiles(client, _context.Files, _list), new RemoteSchemas(client, _context.Time));
    }

    private sealed record Choice(string Path, bool IsOptional);

    private sealed record Scratch(OfflineRegistry Store, SchemaFiles Files, RemoteSchemas Schemas);
}
