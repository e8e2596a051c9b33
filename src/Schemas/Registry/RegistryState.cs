namespace Compat.Schemas.Registry;

/// <summary>Everything that the records of <c>_schemas</c> say. One thread at a time may use it. Only its replay changes it.</summary>
public sealed partial class RegistryState
{
    private readonly Dictionary<string, Subject> _subjects = [];
    private readonly Dictionary<string, SchemaContext> _contexts = [];
    private readonly SortedSet<string> _listedContexts = new(StringComparer.Ordinal) { "." };
    private readonly Dictionary<string, SubjectConfig> _configs = [];
    private readonly Dictionary<string, string> _modes = [];

    /// <summary>For a name without a context, the subjects of that name outside the default context.</summary>
    private readonly Dictionary<string, SortedSet<string>> _namesakes = [];

    /// <summary>The versions that refer to a version, which may be missing: a reference can come before its target.</summary>
    private readonly Dictionary<RecordKey, HashSet<SchemaVersion>> _referrers = [];

    /// <summary>Other spellings of a key that the topic still holds. Compaction keeps each until it gets its own tombstone.</summary>
    private readonly Dictionary<RecordKey, List<byte[]>> _oldKeys = [];

    /// <summary>Sorted at the first listing and kept from then on, so that a replay does not pay for it.</summary>
    private SortedSet<string>? _sortedSubjects;

    /// <summary>About the size of the records that compaction keeps.</summary>
    internal long StoredBytes { get; private set; }

    /// <summary>The names of the default context and of those that have a CONTEXT record, sorted.</summary>
    internal IReadOnlySet<string> ContextNames => _listedContexts;

    internal IReadOnlyDictionary<string, SubjectConfig> Configs => _configs;

    internal IReadOnlyDictionary<string, string> Modes => _modes;

    internal IdFloor Floor { get; } = new();

    /// <summary>No context may give out an id up to this one, because lost records may have had it; 0 if none were lost.</summary>
    internal int HighestLostId => FindContext(SubjectNames.GlobalContext)?.MaxId ?? 0;

    internal Subject? FindSubject(string name) => _subjects.GetValueOrDefault(name);

    internal SchemaContext? FindContext(string prefix) => _contexts.GetValueOrDefault(prefix);

    /// <summary>The subjects in other contexts that a name without a context can also mean.</summary>
    internal IEnumerable<string> NamesakesOf(string name) => _namesakes.GetValueOrDefault(name) ?? (IEnumerable<string>)[];

    internal IEnumerable<SchemaVersion> ReferrersOf(SchemaVersion version) =>
        _referrers.GetValueOrDefault(new(RecordKey.Schema, version.Subject, version.Number)) ?? (IEnumerable<SchemaVersion>)[];

    internal bool HasReferrers(string subject, int version) => _referrers.ContainsKey(new(RecordKey.Schema, subject, version));

    internal IEnumerable<byte[]> OldFormsOf(RecordKey key) => _oldKeys.GetValueOrDefault(key) ?? (IEnumerable<byte[]>)[];

    /// <summary>The subjects whose names begin with a prefix, in ordinal order.</summary>
    internal IEnumerable<Subject> SubjectsFrom(string prefix)
    {
        _sortedSubjects ??= new(_subjects.Keys, StringComparer.Ordinal);
        if (_sortedSubjects.Max is not { } last || string.CompareOrdinal(prefix, last) > 0)
        {
            yield break;
        }

        foreach (string name in _sortedSubjects.GetViewBetween(prefix, last))
        {
            if (!name.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield break;
            }

            yield return _subjects[name];
        }
    }

    /// <summary>The subjects that a change to IMPORT concerns: one subject, those of a context, or all for the default and the global context.</summary>
    internal IEnumerable<Subject> SubjectsIn(string scope) =>
        SubjectNames.IsContext(scope) ? SubjectsFrom(scope == SubjectNames.GlobalContext ? "" : scope) : FindSubject(scope) is { } subject ? [subject] : [];

    /// <summary>The mode that applies to a subject or a context.</summary>
    internal string ModeOf(string subject) =>
        _modes.GetValueOrDefault(subject) ?? _modes.GetValueOrDefault(SubjectNames.ContextOf(subject))
        ?? _modes.GetValueOrDefault(SubjectNames.GlobalContext) ?? RegistryModes.ReadWrite;

    /// <summary>The config that applies to a subject or a context.</summary>
    internal SubjectConfig ConfigOf(string subject, string defaultLevel) => _configs.TryGetValue(subject, out SubjectConfig? own)
        ? own.Complete(defaultLevel, _configs.GetValueOrDefault(""))
        : (_configs.GetValueOrDefault(SubjectNames.ContextOf(subject)) ?? _configs.GetValueOrDefault(SubjectNames.GlobalContext) ?? new()).Complete(defaultLevel);
}
