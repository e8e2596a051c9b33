namespace Compat.Schemas.Registry;

/// <summary>
/// Keeps the registry from giving out an id that lost records may have had. A NOOP record of the global context, which has no schemas,
/// stores the floor. That record settles all losses before it.
/// </summary>
/// <remarks>
/// A registration takes the next id of its context and at least one offset. So the highest known id plus the offset after a loss is
/// a limit, even if compaction has removed other records in favor of the lost ones. An import can take any id, and leaves no limit.
/// </remarks>
internal sealed class IdFloor
{
    /// <summary>The member that marks the record of a floor.</summary>
    public const string NeedsImportMember = "needsImport";

    private long _lostIds;
    private bool _hasUnlimitedLoss;
    private bool _hasCertainLoss;

    /// <summary>The key of the record.</summary>
    public static RecordKey Key => new(RecordKey.Noop, SubjectNames.GlobalContext);

    /// <summary>Whether no limit is known, so that an import must set the floor.</summary>
    public bool NeedsImport { get; private set; }

    /// <summary>Whether a loss has no record yet.</summary>
    public bool IsDue => _lostIds > 0;

    /// <summary>The value of the record.</summary>
    public static byte[] ValueOf(int floor, bool needsImport) =>
        new JsonBuffer().Open('{').Member("maxId", floor).Member(NeedsImportMember, needsImport).Close('}').Take();

    /// <summary>Notes a loss.</summary>
    public void AddLoss(LostRecords lost, bool isImporting)
    {
        _lostIds += Math.Clamp(lost.EndOffset ?? 0, 1, int.MaxValue);
        _hasCertainLoss |= lost.IsCertain;
        _hasUnlimitedLoss |= lost.IsCertain && (isImporting || lost.EndOffset is null);
    }

    /// <summary>Notes a record that may end an import whose start is lost.</summary>
    public void AddEndOfUnknownMode() => _hasUnlimitedLoss |= _hasCertainLoss;

    /// <summary>Applies the record.</summary>
    public void Apply(bool needsImport)
    {
        NeedsImport = needsImport;
        _lostIds = 0;
        _hasUnlimitedLoss = false;
        _hasCertainLoss = false;
    }

    /// <summary>The record that is due.</summary>
    public RegistryRecord ToRecord(int highestKnownId) =>
        new(Key.ToBytes(), ValueOf((int)Math.Min(highestKnownId + _lostIds, int.MaxValue), NeedsImport || _hasUnlimitedLoss));
}
