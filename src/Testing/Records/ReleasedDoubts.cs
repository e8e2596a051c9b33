namespace Compat.Testing.Records;

/// <summary>
/// The doubts about a pattern that do not follow from the <see cref="FormCheck"/> alone, or that fail a strict test. Earlier releases
/// have fixed this set, so a new doubt does not belong here. Only a record whose earlier parts match can raise one.
/// </summary>
internal sealed class ReleasedDoubts
{
    private readonly FormEvidence _schema = new();
    private Mismatch? _binary;

    /// <summary>The doubt that fails a strict test.</summary>
    public Mismatch? Strict => _binary ?? _schema.Doubt;

    /// <summary>A record that the text would match as JSON. A test may compare the text on purpose.</summary>
    public Mismatch? AsJson { get; private set; }

    /// <summary>Notes binary data that may be the very record of the pattern, so that no other record removes the doubt.</summary>
    public void NoteBinary(StoredPart stored, Form wanted) => _binary ??= Mismatch.OfWhole(stored, wanted, Form.Binary);

    public void NoteSchema(StoredPart stored, PayloadPattern pattern, string? misfit)
    {
        if (misfit is null)
        {
            _schema.NoteFit(null);
        }
        else if (_schema.Needs(null))
        {
            _schema.NoteOther(Mismatch.OfSchema(stored, pattern, misfit));
        }
    }

    public void NoteMatchAsJson(StoredPart stored, PayloadPattern pattern) => AsJson = Mismatch.OfText(stored, pattern);
}
