using System.Globalization;
using System.Text;
using Compat.Schemas.Protobuf.Descriptors;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>Finds the version of a subject that has a request's schema.</summary>
/// <param name="call">The request's run.</param>
/// <param name="subject">The subject, or null if it does not exist.</param>
/// <param name="admits">The versions that count.</param>
internal sealed class SchemaMatch(RegistryCall call, Subject? subject, Predicate<SchemaVersion> admits)
{
    /// <summary>Searches for a schema as it was sent. An invalid one is refused, unless the subject has that very text.</summary>
    public FoundSchema? Find(string name, SchemaContent content, bool normalize)
    {
        if (content.Text.Length == 0)
        {
            return null;
        }

        if (!normalize && FindSame(content) is { } same)
        {
            return same;
        }

        Candidate candidate = Candidate.Parse(call, name, content, normalize, isNew: false);
        return Find(candidate) ?? FindSerialized(content, candidate.Input);
    }

    public FoundSchema? Find(Candidate candidate) => FindSame(candidate.Content) ?? FindEquivalent(candidate);

    private FoundSchema? FindSame(SchemaContent content)
    {
        if (subject?.Context.Find(content) is not { } newest)
        {
            return null;
        }

        bool IsSame(SchemaVersion version) => version.Content == newest.Content && version.Subject == subject.Name && admits(version);
        return (IsSame(newest) ? newest : subject.FindLast(IsSame)) is { } same ? new(same, isDated: false) : null;
    }

    /// <summary>Finds a version whose text differs but means the same, or that has a reference where the request has the definition.</summary>
    private FoundSchema? FindEquivalent(Candidate candidate)
    {
        SchemaContent wanted = candidate.Content;
        List<SchemaVersion> versions = [];
        List<ResolvedSchema> inputs = [candidate.Input];
        int fingerprint = 0;
        for (int i = (subject?.Versions.Count ?? 0) - 1; i >= 0; i--)
        {
            SchemaVersion version = subject!.Versions[i];
            SchemaContent stored = version.Content;
            if (stored.Fingerprint != 0 && fingerprint == 0)
            {
                call.Work.Normalize(candidate.Input, candidate.Parsed);
                fingerprint = candidate.Parsed.Fingerprint;
            }

            bool isWrittenOut = wanted.References.Length == 0 && stored.References.Length > 0;
            if ((isWrittenOut || ((stored.Fingerprint == 0 || stored.Fingerprint == fingerprint) && stored.HasReferences(wanted.References)))
                && stored.Type == wanted.Type && admits(version) && stored.RuleSet?.GuidInput == wanted.RuleSet?.GuidInput && HasMetadata(version, wanted.Metadata))
            {
                versions.Add(version);
                inputs.Add(ResolvedSchema.Of(call.State, version));
            }
        }

        if (versions.Count == 0)
        {
            return null;
        }

        // A normalized request is compared in its normalized form. The stored versions are compared as they are.
        if (!wanted.Text.AsSpan().SequenceEqual(candidate.Parsed.Text))
        {
            inputs[0] = ResolvedSchema.Of(call.State, subject!.Name, wanted);
        }

        SchemaCache cache = call.Work.Cache;
        return call.Work.Run("match", inputs, () => FirstEquivalent(cache, inputs)) is int[] and [int index] ? new(versions[index - 1]) : null;
    }

    /// <summary>Finds the version whose <c>format=serialized</c> a client sends back. Its qualified names give another text.</summary>
    private FoundSchema? FindSerialized(SchemaContent sent, ResolvedSchema input)
    {
        if (subject is null || !sent.Text.AsSpan().StartsWith(DescriptorWriter.Base64Start))
        {
            return null;
        }

        bool HasSameMembers(SchemaVersion version) => version.Content.Type == sent.Type
            && version.Content.HasReferences(input.References)
            && version.Content.RuleSet?.GuidInput == sent.RuleSet?.GuidInput
            && HasMetadata(version, sent.Metadata);

        List<SchemaVersion> versions = [.. subject.Versions.Where(version => admits(version) && HasSameMembers(version))];
        List<ResolvedSchema> stored = versions.ConvertAll(version => ResolvedSchema.Of(call.State, version));
        SchemaCache cache = call.Work.Cache;
        int index = (int)call.Work.Run("match serialized", [input, .. stored], () =>
        {
            string descriptor = Encoding.UTF8.GetString(sent.Text);
            return stored.FindLastIndex(each => cache.Parse(each).Schema?.TextAs("serialized") == descriptor);
        });
        return index < 0 ? null : new FoundSchema(versions[index]);
    }

    /// <summary>The index of the first input that is equivalent to input 0, or nothing.</summary>
    private static int[] FirstEquivalent(SchemaCache cache, List<ResolvedSchema> inputs)
    {
        ParseResult wanted = cache.Parse(inputs[0]);
        for (int i = 1; i < inputs.Count && wanted.Schema is not null; i++)
        {
            ParseResult stored = cache.Parse(inputs[i]);

            // A missing reference may still be imported.
            inputs[i].Content.Fingerprint = inputs[i].Error is null ? stored.Fingerprint : 0;
            if (stored.Schema is not null && wanted.Schema.IsEquivalentTo(stored.Schema))
            {
                return [i];
            }
        }

        return [];
    }

    /// <summary>The property confluent:version may be missing on either side. If only the request has it, it must be the version's number.</summary>
    private static bool HasMetadata(SchemaVersion version, SchemaMetadata? wanted)
    {
        SchemaMetadata? stored = version.Content.Metadata;
        return (wanted?[SchemaMetadata.VersionProperty], stored?[SchemaMetadata.VersionProperty]) switch
        {
            (null, not null) => AreEqualOrEmpty(wanted, stored!.WithoutVersion),
            ({ } number, null) => number == version.Number.ToString(CultureInfo.InvariantCulture) && AreEqualOrEmpty(stored, wanted!.WithoutVersion),
            _ => SchemaMetadata.AreEqual(wanted, stored),
        };
    }

    private static bool AreEqualOrEmpty(SchemaMetadata? optional, SchemaMetadata other) => other.Json.AsSpan().SequenceEqual(optional is null ? "{}"u8 : optional.Json);
}
