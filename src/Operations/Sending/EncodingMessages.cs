using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>Turns each kind of <see cref="EncodingDecision"/> into a finding, a note or nothing, with the option that decides.</summary>
internal sealed class EncodingMessages(TopicLookup lookup, WriteWarnings warnings)
{
    private readonly List<EncodingDecision> _reported = [];

    public string Side { get; } = lookup.IsKey ? "key" : "value";

    private string AsWritten => $"To store every {Side} as written, use {FormatOption(PayloadFormat.Text)}.";

    private string SubjectAdvice => $"To choose the schema, use {warnings.Spell($"{Side}Subject", "SUBJECT")}.";

    public void Report(long line, EncodingDecision decision, in PartInput input, PartFacts facts)
    {
        if (_reported.Contains(decision))
        {
            return;
        }

        bool usesTopicSchema = decision is { Schema: SchemaOrigin.Topic, Action: not EncodingAction.Keep };
        bool infersFormat = usesTopicSchema && !input.NamesMessage && input.Format != PayloadFormat.Unprefixed;
        if ((FindProblem(decision, input, facts) ?? (infersFormat ? FindFormatProblem() : null)) is { } problem)
        {
            warnings.Found(line, problem);
        }

        _reported.Add(decision);
        if (usesTopicSchema)
        {
            NoteInferences(decision, input);
        }
    }

    public string Refusal(EncodingDecision decision, PartFacts facts) => decision.Reason == EncodingReason.BytesDoNotFit
        ? $"The {Side} has bytes that do not fit {facts.SchemaOf(decision.Schema)!.Name}."
        : $"The {Side} cannot be serialized. The registry has no subject {WireFormat.SubjectOf(lookup.Target.Topic, lookup.IsKey)}. "
            + "--schema FILE registers the topic's first schema.";

    public void ReportMisfit(long line, string problem) => warnings.Found(line, $"{problem} Its consumers cannot decode it. {AsWritten}", $"misfit {Side}");

    private string FormatOption(PayloadFormat format) => warnings.Spell($"{Side}Format", format.Name());

    private string? FindProblem(EncodingDecision decision, in PartInput input, PartFacts facts)
    {
        string? problem = decision.Reason switch
        {
            _ when lookup.RegistryProblem is { } outage => $"The registry cannot say whether the {Side}s have a schema. {outage}",
            EncodingReason.TopicHasNoSchema => lookup.Format.Doubt ?? (input.IsKey ? null : lookup.Target.FindUnreachableSchema()),
            EncodingReason.TopicHoldsText => $"The topic has a schema, but its latest {Side}s are text. {Encoded("To encode new ones")}",
            EncodingReason.RawBesideSchema => $"The {Side} has no schema id, although the topic has a schema. {Encoded("To encode it")}",
            EncodingReason.IdInUnprefixedTopic => $"The {Side} has a schema id, although the topic's latest {Side}s have none. {Encoded("To remove it")}",
            EncodingReason.UnconfirmedId =>
                $"The {Side} has the schema id {facts.Id}, which has another meaning here, or none. {Encoded("To give it the topic's schema")}",
            EncodingReason.BytesDoNotFit => $"{Refusal(decision, facts)} Its schema id has another meaning here, or none.",
            _ => null,
        };
        if (problem is not null)
        {
            return $"{problem} {AsWritten}";
        }

        return decision.Reason == EncodingReason.IdOfUnrelatedSubject
            ? $"The {Side} names schema {facts.Id}, which belongs to {SchemaJson.Quote(facts.UnrelatedSubject!)} in this registry. {SubjectAdvice}"
            : null;

        string Encoded(string purpose) => $"{purpose}, use {FormatOption(PayloadFormat.Schema)}.";
    }

    private string? FindFormatProblem()
    {
        string ignore = warnings.Spell(WriteOptions.MatchStoredName, "false");
        if (lookup.Target.IsSampleLate && lookup.Format.HasPrefix)
        {
            return $"The stored records could not be read in time. If their {Side}s have a schema id, use {ignore}. "
                + $"Otherwise use {FormatOption(PayloadFormat.Unprefixed)}.";
        }

        return lookup.Format.Doubt is { } doubt
            ? $"{doubt} Name the format, subject or message, as with {warnings.Spell($"{Side}Message", "NAME")}, or use {ignore}."
            : null;
    }

    private void NoteInferences(EncodingDecision decision, in PartInput input)
    {
        TopicFormat format = lookup.Format;
        if (decision.Reason == EncodingReason.TopicHasSchema)
        {
            warnings.Note($"The {Side}s are encoded as {format.Description}, because the topic has that schema. {AsWritten}");
        }

        if (decision.Reason == EncodingReason.IdOfOtherRegistry)
        {
            warnings.Note($"The {Side}s are converted to {format.Description}, because their schema id has another meaning here, or none, "
                + $"or their decoded form was edited. {SubjectAdvice}");
        }

        if (format.Subject is null)
        {
            warnings.Note($"The topic has no subject for its {Side}s, so they get schema {format.SchemaId} of its newest record. {SubjectAdvice}");
        }

        if (format.Message is { } message && lookup.Choice.Message is null && message != format.Schema!.Name)
        {
            warnings.Note($"The {Side}s are the Protobuf message {message}, like the topic's latest ones. "
                + $"To choose the message, use {warnings.Spell($"{Side}Message", "NAME")}.");
        }

        if (decision.Format != input.Format && input.OptionFormat != PayloadFormat.Unprefixed)
        {
            warnings.Note($"The {Side}s get no schema id, because the topic's latest {Side}s have none. "
                + $"To add it, use {warnings.Spell(WriteOptions.MatchStoredName, "false")}.");
        }
    }
}
