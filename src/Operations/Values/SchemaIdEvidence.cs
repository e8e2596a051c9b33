using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Values;

/// <summary>
/// Judges whether the first bytes of a payload are a schema id. Every long from 2^24 on begins like one, and its last three bytes often
/// fit that schema.
/// </summary>
internal sealed class SchemaIdEvidence(ISchemaLookup schemas, string topic, bool isKey)
{
    private const string ForceAdvice = "The format schema decodes it anyway.";
    private const int MaxConfirmed = 1000;

    private readonly string _subject = WireFormat.SubjectOf(topic, isKey);
    private readonly string _ending = WireFormat.SubjectOf("", isKey);
    private readonly string _otherEnding = WireFormat.SubjectOf("", !isKey);
    private readonly HashSet<SchemaId> _confirmed = [];

    /// <summary>Why a payload that fits the schema of its id may still be other data; null if it is not.</summary>
    public string? FindDoubt(in Record record, SchemaId id, int readBytes, int unreadBytes)
    {
        if (unreadBytes > 0 && !schemas.SubjectsOf(id, _subject).Contains(_subject))
        {
            return $"It begins like schema {id}, which leaves {unreadBytes} byte(s) unread. {ForceAdvice}";
        }

        if (readBytes == sizeof(long) && !_confirmed.Contains(id))
        {
            IReadOnlyList<string> subjects = schemas.SubjectsOf(id, _subject);
            if (subjects.Count > 0 && subjects.All(IsForOtherData) && !OtherPartAgrees(record, subjects))
            {
                return $"It may be a long, or fit schema {id} of {SchemaJson.Quote(subjects[0])}. {ForceAdvice}";
            }
        }

        if (_confirmed.Count < MaxConfirmed)
        {
            _confirmed.Add(id);
        }

        return null;
    }

    /// <summary>Whether some topic has the schema for the same part of its records.</summary>
    public bool IsForSamePart(SchemaId id) =>
        schemas.SubjectsOf(id, _subject).Any(subject => subject.EndsWith(_ending, StringComparison.Ordinal));

    /// <summary>Dead-letter topics and mirrors hold the records of a topic whose name is part of theirs.</summary>
    private bool IsForOtherData(string subject)
    {
        string name = subject[(subject.LastIndexOf(':') + 1)..];
        return name.EndsWith(_ending, StringComparison.Ordinal)
            ? !topic.Contains(name[..^_ending.Length], StringComparison.Ordinal)
            : name.EndsWith(_otherEnding, StringComparison.Ordinal);
    }

    /// <summary>Whether the key and the value name schemas of the same topic.</summary>
    private bool OtherPartAgrees(in Record record, IReadOnlyList<string> subjects)
    {
        if (WireFormat.Read(isKey ? record.Value : record.Key, record.Headers, !isKey, out _) is not { IsPlausible: true } other)
        {
            return false;
        }

        IEnumerable<string> partners = subjects
            .Where(subject => subject.EndsWith(_ending, StringComparison.Ordinal))
            .Select(subject => subject[..^_ending.Length] + _otherEnding);
        try
        {
            return schemas.TryFind(other, _subject, out _) is not null && schemas.SubjectsOf(other, _subject).Intersect(partners).Any();
        }
        catch (SchemaException)
        {
            return false;
        }
    }
}
