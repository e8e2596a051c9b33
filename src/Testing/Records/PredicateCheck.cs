using Compat.Operations.Records;

namespace Compat.Testing.Records;

/// <summary>Applies the rule of <see cref="FormEvidence"/> to a predicate that reads keys or values as text. It fits all but binary data.</summary>
internal sealed class PredicateCheck
{
    private readonly FormEvidence _key = new();
    private readonly FormEvidence _value = new();
    private readonly Predicate<KafkaRecord> _readsKey;
    private readonly Predicate<KafkaRecord> _readsValue;
    private readonly bool _getsDecoded;

    private PredicateCheck(Predicate<KafkaRecord> readsKey, Predicate<KafkaRecord> readsValue, bool getsDecoded)
    {
        _readsKey = readsKey;
        _readsValue = readsValue;
        _getsDecoded = getsDecoded;
    }

    public Mismatch? Doubt => _key.Doubt ?? _value.Doubt;

    /// <summary>A .NET record knows whether its bytes were read as text.</summary>
    public static PredicateCheck OfDotNet() => new(record => record.WasKeyRead, record => record.WasValueRead, getsDecoded: false);

    /// <summary>A wrapper names the parts in advance, and gets data with a schema as JSON.</summary>
    public static PredicateCheck OfWrapper(bool readsKey, bool readsValue) => new(_ => readsKey, _ => readsValue, getsDecoded: true);

    /// <summary>Call it after the predicate has judged the records.</summary>
    public void Note(List<KafkaRecord> records, SentValues? sent)
    {
        foreach (KafkaRecord record in records)
        {
            if (!_key.HasFit && _readsKey(record))
            {
                Note(_key, StoredPart.KeyOf(record, _getsDecoded ? record.DecodedKey : null));
            }

            if (!_value.HasFit && _readsValue(record))
            {
                Note(_value, StoredPart.ValueOf(record, _getsDecoded ? record.DecodedValue : null, sent));
            }
        }
    }

    private static void Note(FormEvidence evidence, StoredPart? stored)
    {
        if (stored is null || stored.Bytes.IsEmpty)
        {
            return;
        }

        if (stored.Decoded is not null || RecordLineWriter.IsText(stored.Bytes))
        {
            evidence.NoteFit(stored);
        }
        else if (evidence.Needs(stored))
        {
            evidence.NoteOther(Mismatch.OfPredicate(stored));
        }
    }
}
