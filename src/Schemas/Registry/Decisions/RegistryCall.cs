namespace Compat.Schemas.Registry.Decisions;

/// <summary>One run of a request: the state that it reads, the caller's rights, and the records that it produces.</summary>
public sealed class RegistryCall
{
    private readonly IRegistryAccess? _access;
    private readonly List<RegistryRecord> _records = [];
    private readonly HashSet<SchemaContext> _keptContexts = [];

    internal RegistryCall(RegistryState state, RegistryOptions options, IRegistryAccess? access, SchemaWork work)
    {
        State = state;
        Options = options;
        _access = access;
        Work = work;
    }

    internal RegistryState State { get; }

    internal RegistryOptions Options { get; }

    internal SchemaWork Work { get; }

    internal IReadOnlyList<RegistryRecord> Records => _records;

    internal SubjectConfig ConfigOf(string subject) => State.ConfigOf(subject, Options.DefaultCompatibility);

    internal bool ValidatesNewSchemas(SubjectConfig config) => config.ValidateNewSchemas ?? Options.ValidatesNewSchemas;

    /// <summary>The subject that a request means, after its alias. Rights are checked on that one.</summary>
    internal string Target(string name, RegistryRight right)
    {
        string subject = Unalias(name);
        Demand(right, subject);
        return subject;
    }

    internal string Unalias(string name)
    {
        string subject = SubjectNames.Normalize(name);
        return subject != "" && State.Configs.GetValueOrDefault(subject)?.Alias is { } alias ? SubjectNames.Resolve(subject, alias) : subject;
    }

    internal bool MayRead(string subject) => _access?.Allows(RegistryRight.Read, subject) != false;

    /// <summary>Checks a right on a subject, or on the whole registry for null.</summary>
    internal void Demand(RegistryRight right, string? subject)
    {
        if (_access?.Allows(right, subject) == false)
        {
            throw Errors.Forbidden(right, subject);
        }
    }

    internal bool Exists(string subject, bool includeDeleted) => State.FindSubject(subject) is { } found && (includeDeleted || found.LiveCount > 0);

    internal void RefuseIfReadOnly(string subject)
    {
        if (RegistryModes.IsReadOnly(State.ModeOf(subject)))
        {
            throw Errors.NotPermitted($"{Errors.Describe(subject)} is in read-only mode. Set the mode READWRITE to change it.");
        }
    }

    internal void RefuseIfFull()
    {
        if (State.StoredBytes >= Options.MaxStoredBytes)
        {
            throw Errors.NotPermitted($"The registry is full: it holds {Options.MaxStoredBytes} bytes of records. Delete unused subjects permanently.");
        }
    }

    /// <summary>Checks a name under which something is to be stored.</summary>
    internal static void ValidateName(string subject, bool isForSettings)
    {
        string name = SubjectNames.WithoutContext(subject);
        string? reason =
            subject.Length > RegistryLimits.MaxSubjectLength ? $"It is longer than {RegistryLimits.MaxSubjectLength} characters."
            : subject.AsSpan().ContainsAnyInRange('\0', '\u001f') || subject.AsSpan().ContainsAnyInRange('\u007f', '\u009f') ? "It has a control character."
            : name is "__GLOBAL" or "__EMPTY" || subject.StartsWith(SubjectNames.AnyContext, StringComparison.Ordinal) ? "The name is reserved."
            : isForSettings ? null
            : name == "" ? "It names a context. Add the subject's name."
            : SubjectNames.ContextOf(subject) == SubjectNames.GlobalContext ? "The global context holds only a config and a mode."
            : null;
        if (reason is not null)
        {
            throw new RegistryException(422, 42208, $"The specified subject {Errors.Quote(subject)} is not valid. {reason}");
        }
    }

    internal void Put(RecordKey key, byte[] value)
    {
        byte[] keyBytes = key.ToBytes();
        if (keyBytes.Length + value.Length > Options.MaxRecordBytes)
        {
            throw Errors.TooLarge(key.Type == RecordKey.Config ? "config" : "schema", Options.MaxRecordBytes);
        }

        _records.Add(new(keyBytes, value));
    }

    /// <summary>Writes tombstones for every form of a key. Otherwise an old form's record would return once compaction has removed the tombstone.</summary>
    internal void Erase(RecordKey key)
    {
        foreach (byte[] form in State.OldFormsOf(key))
        {
            _records.Add(new(form, null));
        }

        _records.Add(new(key.ToBytes(), null));
    }

    internal void Erase(SchemaVersion version)
    {
        KeepId(version);
        Erase(new RecordKey(RecordKey.Schema, version.Subject, version.Number));
    }

    /// <summary>Call this before a version's record is deleted or replaced. If it has the highest id, compaction would otherwise free that id for another schema.</summary>
    internal void KeepId(SchemaVersion version)
    {
        SchemaContext context = State.FindSubject(version.Subject)!.Context;
        if (version.Id == context.MaxId && context.KeptMaxId < context.MaxId && _keptContexts.Add(context))
        {
            Put(new(RecordKey.Noop, context.Prefix), new JsonBuffer().Open('{').Member("maxId", context.MaxId).Close('}').Take());
        }
    }
}
