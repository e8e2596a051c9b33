using System.Text.Json;

namespace Compat.Schemas.Registry;

public sealed partial class RegistryState
{
    /// <summary>What a MODE or CONTEXT record counts in <see cref="StoredBytes"/>, apart from its subject.</summary>
    private const int SmallRecordBytes = 100;

    private readonly JsonBuffer _currentKey = new();

    /// <summary>Replays one record.</summary>
    /// <param name="key">The record's key.</param>
    /// <param name="value">The record's value. It is not kept.</param>
    /// <param name="isTombstone">Whether the value is null.</param>
    /// <param name="timestamp">The record's time in Unix milliseconds.</param>
    /// <returns>
    /// False if the record was skipped, because it is malformed or gives a taken id to another schema.
    /// Key types of other features are ignored, and give true.
    /// </returns>
    public bool Apply(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isTombstone, long timestamp)
    {
        try
        {
            // Each branch reads all that it needs before it changes the state.
            if (RecordKey.Read(key) is not { } read)
            {
                return false;
            }

            if (read.Type is RecordKey.Schema or RecordKey.Config or RecordKey.Mode or RecordKey.Context)
            {
                TrackForm(read, key, isTombstone);
            }

            if (isTombstone)
            {
                NoteModeChange(read, mode: null);
                Forget(read);
                return true;
            }

            return read.Type switch
            {
                RecordKey.Schema => read.Version > 0 && SchemaVersion.Read(read.Subject, read.Version, value) is { } version && Put(version, key.Length + value.Length, timestamp),
                RecordKey.Config or RecordKey.Mode or RecordKey.Context or RecordKey.DeleteSubject or RecordKey.ClearSubject or RecordKey.Noop => Put(read, value),
                _ => true,
            };
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or RegistryException)
        {
            return false;
        }
    }

    /// <summary>Replays a loss, at its place among the records.</summary>
    internal void ApplyLoss(LostRecords lost) => Floor.AddLoss(lost, isImporting: _modes.Values.Any(RegistryModes.TakesIds));

    /// <summary>The record that must precede all others after a loss; null if none is due.</summary>
    internal RegistryRecord? FindDueFloor() => Floor.IsDue ? Floor.ToRecord(_contexts.Values.Select(context => context.MaxId).DefaultIfEmpty().Max()) : null;

    private void TrackForm(RecordKey key, ReadOnlySpan<byte> form, bool isTombstone)
    {
        if (form.SequenceEqual(key.Write(_currentKey.Restart()).Written.Span))
        {
            return;
        }

        byte[] copy = form.ToArray();
        List<byte[]> forms = _oldKeys.Remove(key, out List<byte[]>? known) ? known : [];
        forms.RemoveAll(other => other.AsSpan().SequenceEqual(copy));
        if (!isTombstone)
        {
            forms.Add(copy);
        }

        if (forms.Count > 0)
        {
            _oldKeys.Add(key, forms);
        }
    }

    private void Forget(RecordKey key)
    {
        switch (key.Type)
        {
            case RecordKey.Schema when key.Version > 0 && FindSubject(key.Subject)?.Find(key.Version, includeDeleted: true) is { } version:
                Remove(version);
                break;
            case RecordKey.Config when _configs.Remove(key.Subject, out SubjectConfig? config):
                StoredBytes -= config.RecordBytes;
                break;
            case RecordKey.Mode when _modes.Remove(key.Subject):
            case RecordKey.Context when key.Subject != "" && _listedContexts.Remove(SubjectNames.NameOfContext(key.Subject)):
                StoredBytes -= SmallRecordBytes + key.Subject.Length;
                break;
        }
    }

    private bool Put(RecordKey key, ReadOnlySpan<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes);
        JsonElement value = JsonElement.ParseValue(ref reader).Require("value", JsonValueKind.Object);
        switch (key.Type)
        {
            case RecordKey.Config:
                SubjectConfig config = new SubjectConfig().Update(value, isRecord: true);
                config.RecordBytes = SmallRecordBytes + bytes.Length;
                Forget(key);
                _configs.Add(key.Subject, config);
                StoredBytes += config.RecordBytes;
                return true;
            case RecordKey.Mode when value.Text("mode") is { } mode && RegistryModes.IsKnown(mode):
                NoteModeChange(key, mode);
                Forget(key);
                _modes.Add(key.Subject, mode);
                StoredBytes += SmallRecordBytes + key.Subject.Length;
                return true;
            case RecordKey.Context when key.Subject != "":
                StoredBytes += _listedContexts.Add(SubjectNames.NameOfContext(key.Subject)) ? SmallRecordBytes + key.Subject.Length : 0;
                return true;
            case RecordKey.DeleteSubject when value.Number("version") is int highest:
                FindSubject(key.Subject)?.SoftDeleteUpTo(highest);
                return true;
            case RecordKey.ClearSubject:
                RemoveDeletedVersions(key.Subject);
                return true;
            case RecordKey.Noop:
                KeepMaxId(ContextOf(key.Subject), value.Number("maxId") ?? 0);
                if (key == IdFloor.Key && value.Flag(IdFloor.NeedsImportMember) is { } needsImport)
                {
                    Floor.Apply(needsImport);
                }

                return true;
            default:
                return false;
        }
    }

    // A scope returns to READWRITE only from another mode. If the state has none, a loss may have hidden IMPORT.
    private void NoteModeChange(RecordKey key, string? mode)
    {
        if (key.Type == RecordKey.Mode && mode is null or RegistryModes.ReadWrite && _modes.GetValueOrDefault(key.Subject) is null or RegistryModes.ReadWrite)
        {
            Floor.AddEndOfUnknownMode();
        }
    }

    private static void KeepMaxId(SchemaContext context, int id)
    {
        context.KeptMaxId = Math.Max(context.KeptMaxId, id);
        context.MaxId = Math.Max(context.MaxId, id);
    }

    private bool Put(SchemaVersion version, int recordBytes, long timestamp)
    {
        SchemaContext context = ContextOf(version.Subject);

        // Two writers can have given one id to two schemas. As in Confluent's registry, the first keeps it.
        if (context.Find(version.Id) is { } holder && !holder.Content.Text.AsSpan().SequenceEqual(version.Content.Text))
        {
            return false;
        }

        version.RecordBytes = recordBytes;
        version.Timestamp = timestamp;
        context.MaxId = Math.Max(context.MaxId, version.Id);
        context.Add(version);
        Subject? subject = FindSubject(version.Subject);
        if (subject?.Find(version.Number, includeDeleted: true) is { } replaced)
        {
            Remove(replaced);
            subject = FindSubject(version.Subject);
        }

        (subject ?? AddSubject(version.Subject, context)).Add(version);
        StoredBytes += recordBytes;
        foreach (SchemaReference reference in version.Content.References)
        {
            RecordKey target = TargetOf(version, reference);
            (_referrers.GetValueOrDefault(target) ?? (_referrers[target] = [])).Add(version);
        }

        return true;
    }

    private Subject AddSubject(string name, SchemaContext context)
    {
        _sortedSubjects?.Add(name);
        if (context.Prefix != "")
        {
            string bare = SubjectNames.WithoutContext(name);
            (_namesakes.GetValueOrDefault(bare) ?? (_namesakes[bare] = new(StringComparer.Ordinal))).Add(name);
        }

        return _subjects[name] = new(name, context);
    }

    private void Remove(SchemaVersion version)
    {
        Subject subject = _subjects[version.Subject];
        subject.Remove(version);
        subject.Context.Remove(version);
        StoredBytes -= version.RecordBytes;
        foreach (SchemaReference reference in version.Content.References)
        {
            RecordKey target = TargetOf(version, reference);
            if (_referrers.TryGetValue(target, out HashSet<SchemaVersion>? referrers) && referrers.Remove(version) && referrers.Count == 0)
            {
                _referrers.Remove(target);
            }
        }

        if (subject.Versions.Count == 0)
        {
            _subjects.Remove(subject.Name);
            _sortedSubjects?.Remove(subject.Name);
            string bare = SubjectNames.WithoutContext(subject.Name);
            if (_namesakes.TryGetValue(bare, out SortedSet<string>? names) && names.Remove(subject.Name) && names.Count == 0)
            {
                _namesakes.Remove(bare);
            }
        }
    }

    private void RemoveDeletedVersions(string scope)
    {
        List<SchemaVersion> deleted = [];
        foreach (Subject subject in SubjectsIn(scope))
        {
            deleted.AddRange(subject.Versions.Where(version => version.IsDeleted));
        }

        // From the end, so that no list has to move its items.
        for (int i = deleted.Count - 1; i >= 0; i--)
        {
            Remove(deleted[i]);
        }
    }

    private static RecordKey TargetOf(SchemaVersion referrer, SchemaReference reference) =>
        new(RecordKey.Schema, SubjectNames.Resolve(referrer.Subject, reference.Subject), reference.Version);

    private SchemaContext ContextOf(string subject)
    {
        string prefix = SubjectNames.ContextOf(subject);
        return FindContext(prefix) ?? (_contexts[prefix] = new(prefix));
    }
}
