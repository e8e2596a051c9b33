namespace Compat.Schemas.Registry.Merging;

/// <summary>
/// Brings the schemas of one registry into another with their ids, because records and running clients hold those ids.
/// The target's ids, versions and settings keep their meaning. Repeating a merge produces no records.
/// </summary>
public sealed class SchemaMerge
{
    // Dropped schemas must not fill the registry.
    private const long MaxBytesWithDropped = 512L << 20;

    private readonly SchemaSet _target;
    private readonly SchemaSet _source;

    private SchemaMerge(SchemaSet target, SchemaSet source)
    {
        _target = target;
        _source = source;
    }

    /// <summary>The records to append to the target's topic. The target set has them already.</summary>
    public List<RegistryRecord> Records { get; } = [];

    /// <summary>The source's ids that do not name the same schema in the target, each with its subject.</summary>
    public List<string> Conflicts { get; } = [];

    /// <summary>The source's versions whose number the target uses for another id. They are readable by id.</summary>
    public List<string> TakenVersions { get; } = [];

    /// <summary>The source's live versions that a user has soft-deleted in the target. They stay deleted.</summary>
    public List<string> DeletedVersions { get; } = [];

    /// <summary>The source's configs and modes that are left out, because they would change existing subjects.</summary>
    public List<string> SkippedSettings { get; } = [];

    /// <summary>Adds the source's versions, and the configs and modes of its new subjects.</summary>
    public static SchemaMerge Add(SchemaSet target, SchemaSet source)
    {
        var merge = new SchemaMerge(target, source);
        merge.AddSettings();
        merge.AddVersions(asDeleted: false);
        merge.RaiseHighestIds();
        return merge;
    }

    /// <summary>Adds the versions that only the source has as soft-deleted ones. They are readable by id, but not listed.</summary>
    public static SchemaMerge KeepReadable(SchemaSet target, SchemaSet source)
    {
        var merge = new SchemaMerge(target, source);
        merge.AddVersions(asDeleted: true);
        merge.RaiseHighestIds();
        return merge;
    }

    /// <summary>Adds no schema, but prevents the target from giving out the source's ids.</summary>
    public static SchemaMerge ReserveIds(SchemaSet target, SchemaSet source)
    {
        var merge = new SchemaMerge(target, source);
        merge.RaiseHighestIds();
        return merge;
    }

    private void AddSettings()
    {
        foreach ((RecordKey key, byte[] value) in _source.Settings)
        {
            byte[]? present = _target.Settings.GetValueOrDefault(key);
            if (present is null && !_target.State.SubjectsIn(key.Subject).Any(subject => subject.LiveCount > 0))
            {
                Put(key, value);
            }
            else if (!present.AsSpan().SequenceEqual(value))
            {
                string kind = key.Type == RecordKey.Config ? "config" : "mode";
                SkippedSettings.Add(key.Subject == "" ? $"the global {kind}" : $"the {kind} of {key.Subject}");
            }
        }
    }

    private void AddVersions(bool asDeleted)
    {
        HashSet<SchemaVersion> misdirected = FindMisdirected();
        foreach (SchemaVersion version in _source.Versions)
        {
            if (IsIdTaken(version) || misdirected.Contains(version) || !TryAdd(version, asDeleted))
            {
                Conflicts.Add($"{version.Id} ({version.Subject})");
            }
        }
    }

    /// <summary>The source's versions with a direct or indirect reference that would not lead to the same schema in the target.</summary>
    private HashSet<SchemaVersion> FindMisdirected()
    {
        HashSet<SchemaVersion> found = [];
        var open = new Queue<SchemaVersion>(_source.Versions.Where(LosesItsNumber));
        while (open.TryDequeue(out SchemaVersion? version))
        {
            foreach (SchemaVersion referrer in _source.State.ReferrersOf(version))
            {
                if (found.Add(referrer))
                {
                    open.Enqueue(referrer);
                }
            }
        }

        return found;
    }

    private bool LosesItsNumber(SchemaVersion version) =>
        WithSameNumber(version) is { } present ? !present.Content.IsSameAs(version.Content) : IsIdTaken(version);

    private bool IsIdTaken(SchemaVersion version)
    {
        SchemaVersion? holder = _target.State.FindContext(SubjectNames.ContextOf(version.Subject))?.Find(version.Id);
        return holder is not null && !holder.Content.IsSameAs(version.Content);
    }

    private SchemaVersion? WithSameNumber(SchemaVersion version) =>
        _target.State.FindSubject(version.Subject)?.Find(version.Number, includeDeleted: true);

    private bool TryAdd(SchemaVersion version, bool asDeleted)
    {
        bool isDeleted = asDeleted || version.IsDeleted;
        SchemaVersion? present = WithSameNumber(version);
        if (present?.Id == version.Id)
        {
            if (_target.IsDeletedByUser(present) && !isDeleted)
            {
                DeletedVersions.Add($"version {version.Number} of {version.Subject}");
            }
            else if (present.IsDeleted && !isDeleted)
            {
                Put(version, version.Number, isDeleted: false);
            }

            return true;
        }

        Subject? subject = _target.State.FindSubject(version.Subject);
        bool needsItsNumber = present is null && _source.State.ReferrersOf(version).Any();
        if (!needsItsNumber && subject?.FindLast(other => other.Id == version.Id) is not null)
        {
            return true;
        }

        if (asDeleted && _target.State.StoredBytes > MaxBytesWithDropped)
        {
            return false;
        }

        if (present is null)
        {
            Put(version, version.Number, isDeleted);
            return true;
        }

        int highest = Math.Max(subject!.Versions[^1].Number, _source.State.FindSubject(version.Subject)!.Versions[^1].Number);
        if (highest == int.MaxValue)
        {
            return false;
        }

        // A live version would become the subject's latest without a compatibility check.
        Put(version, highest + 1, isDeleted: true);
        TakenVersions.Add($"version {version.Number} of {version.Subject}");
        return true;
    }

    private void RaiseHighestIds()
    {
        foreach (SchemaContext context in _source.Contexts)
        {
            if (context.MaxId > (_target.State.FindContext(context.Prefix)?.MaxId ?? 0))
            {
                byte[] value = new JsonBuffer().Open('{').Member("maxId", context.MaxId).Close('}').Take();
                Put(new RecordKey(RecordKey.Noop, context.Prefix), value);
            }
        }
    }

    private void Put(SchemaVersion version, int number, bool isDeleted)
    {
        string prefix = SubjectNames.ContextOf(version.Subject);
        if (!_target.State.ContextNames.Contains(SubjectNames.NameOfContext(prefix)))
        {
            Put(new RecordKey(RecordKey.Context, prefix), RecordKey.ContextValue(prefix));
        }

        var numbered = new SchemaVersion(version.Subject, number, version.Id, version.Content);
        byte[] value = numbered.Write(isDeleted);
        if (isDeleted && !_source.IsDeletedByUser(version))
        {
            value = [.. value.AsSpan(..^1), .. SchemaSet.DroppedEnding];
        }

        Put(new RecordKey(RecordKey.Schema, version.Subject, number), value);
    }

    private void Put(RecordKey key, byte[] value)
    {
        var record = new RegistryRecord(key.ToBytes(), value);
        _target.Apply(record);
        Records.Add(record);
    }
}
