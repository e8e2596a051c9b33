namespace Compat.Testing.Records;

/// <summary>
/// The rule for one part of a pattern: it is doubtful if the records have it only in another form. One record with its own form is
/// enough, because a topic may have several types.
/// </summary>
internal sealed class FormEvidence
{
    private Mismatch? _first;

    public bool HasFit { get; private set; }

    public Mismatch? Doubt => HasFit ? null : _first;

    /// <param name="stored">The part that has the pattern's form; null if it counts even as a copy.</param>
    public void NoteFit(StoredPart? stored) => HasFit = HasFit || stored is not { IsCopy: true };

    /// <summary>Whether <see cref="NoteOther"/> should be called for this part. Only the first mismatch is described.</summary>
    public bool Needs(StoredPart? stored) => !HasFit && _first is null && stored is not { IsCopy: true };

    public void NoteOther(Mismatch mismatch) => _first ??= mismatch;
}
