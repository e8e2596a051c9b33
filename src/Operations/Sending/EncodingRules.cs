using Compat.Schemas.Serdes;
using static Compat.Operations.Sending.EncodingReason;

namespace Compat.Operations.Sending;

/// <summary>
/// Decides the encoding of a key or value for every entry point. The result depends only on the arguments, and nothing is changed.
/// The order is: a given schema, what the record names, the options, and the topic's format.
/// </summary>
internal static class EncodingRules
{
    public static EncodingDecision Decide(in PartInput input, WritePolicy policy, IEncodingFacts facts)
    {
        if (input.NamesId || input.NamesSubject)
        {
            return ForNamedSchema(input, policy, facts);
        }

        bool mustBeText = (input.IsEvent && policy.EnforcesSchemas) || (policy.Ids == IdOrigin.Test && input.RequestsSchema);
        return input.IsSerialized && !mustBeText ? ForBytes(input, policy, facts) : ForText(input, policy, facts);
    }

    private static EncodingDecision ForText(in PartInput input, WritePolicy policy, IEncodingFacts facts)
    {
        if (input.Format.IsPlain())
        {
            return new(EncodingAction.Encode, Stated, SchemaOrigin.None, input.Format);
        }

        if (input.RequestsSchema || facts.HasGivenSchema)
        {
            return WithSchema(EncodingAction.Encode, Stated, AvailableSchema(facts) ?? SchemaOrigin.Subject, input, facts);
        }

        if (policy.EncodesOnlyOnRequest || input.HasIdHeader)
        {
            return Keep(Stated);
        }

        if (!facts.Topic.HasSchema)
        {
            bool lacksSchema = !input.IsKey && (input.IsEvent || input.IsObject) && policy.RequiresValueSchema;
            if (lacksSchema)
            {
                return new(EncodingAction.Refuse, TopicHasNoSchema);
            }

            return Keep(input.IsCopy ? Stated : TopicHasNoSchema);
        }

        if (input.IsCopy)
        {
            return Keep(ReasonToKeepBytes(input, facts));
        }

        if (facts.Topic.HoldsText && !policy.EnforcesSchemas)
        {
            return Keep(TopicHoldsText);
        }

        // A user can allow a malformed value, but CSV has no form of its own to store.
        bool keepsMisfit = !input.IsCsv && !(input.IsEvent && policy.EnforcesSchemas);
        EncodingReason reason = policy.RequiresValueSchema ? Stated : TopicHasSchema;
        return WithSchema(EncodingAction.Encode, reason, SchemaOrigin.Topic, input, facts) with { KeepsMisfit = keepsMisfit };
    }

    private static EncodingDecision ForNamedSchema(in PartInput input, WritePolicy policy, IEncodingFacts facts)
    {
        (SchemaOrigin schema, EncodingReason reason) = ResolveName(input, policy, facts);
        bool keepsPayload = schema is SchemaOrigin.Given or SchemaOrigin.Topic && facts.FitsAfterId(schema);
        return WithSchema(keepsPayload ? EncodingAction.ReplaceId : EncodingAction.Encode, reason, schema, input, facts);
    }

    private static (SchemaOrigin, EncodingReason) ResolveName(in PartInput input, WritePolicy policy, IEncodingFacts facts)
    {
        if (facts.HasGivenSchema)
        {
            return (SchemaOrigin.Given, Stated);
        }

        if (policy.Ids == IdOrigin.OtherRegistry && input.NamesId)
        {
            return (!input.NamesSubject && facts.Topic.HasSchema ? SchemaOrigin.Topic : SchemaOrigin.Subject, IdOfOtherRegistry);
        }

        if (input.NamesSubject || policy.Ids == IdOrigin.Test)
        {
            return (SchemaOrigin.Record, Stated);
        }

        bool isPrinted = input.IsPrinted(policy);
        if (isPrinted && input.HasSubjectOption)
        {
            return (SchemaOrigin.Topic, Stated);
        }

        return facts.NamedId switch
        {
            IdStanding.Unknown when isPrinted && facts.Topic.HasSchema => (SchemaOrigin.Topic, IdOfOtherRegistry),
            IdStanding.Unrelated when isPrinted && facts.Topic.HasSubject => (SchemaOrigin.Topic, IdOfOtherRegistry),
            IdStanding.Unrelated when isPrinted => (SchemaOrigin.Record, IdOfUnrelatedSubject),
            _ => (SchemaOrigin.Record, Stated),
        };
    }

    /// <summary>Keeps serialized bytes, unless their schema id has another meaning here.</summary>
    private static EncodingDecision ForBytes(in PartInput input, WritePolicy policy, IEncodingFacts facts)
    {
        if (input.Format.IsPlain() || input.HasIdHeader || policy.Ids == IdOrigin.Test)
        {
            return Keep(Stated);
        }

        bool isRequested = input.RequestsSchema || facts.HasGivenSchema;
        if (input.HasIdPrefix && !isRequested && IsIdConfirmed(input, policy, facts))
        {
            return Keep(facts.Topic.IsUnprefixed ? IdInUnprefixedTopic : Stated);
        }

        if ((isRequested || (input.HasIdPrefix && input.HasDecoded)) && AvailableSchema(facts) is { } schema)
        {
            return Convert(input, schema, isRequested, facts);
        }

        return Keep(ReasonToKeepBytes(input, facts));
    }

    private static bool IsIdConfirmed(in PartInput input, WritePolicy policy, IEncodingFacts facts)
    {
        // Without a schema, the bytes may be numbers, and each would cause a request for another id.
        if (!facts.HasRegistry || (!facts.Topic.HasSchema && input.MayBeNumber))
        {
            return false;
        }

        // Another topic's schema may happen to have the same fields.
        bool isFromElsewhere = !input.HasDecoded && input.HasOrigin && policy.Ids != IdOrigin.SameCluster;
        return facts.PrefixId switch
        {
            IdStanding.Related => true,
            IdStanding.Unrelated => !facts.Topic.HasSubject && !isFromElsewhere,
            _ => false,
        };
    }

    private static EncodingDecision Convert(in PartInput input, SchemaOrigin schema, bool isRequested, IEncodingFacts facts)
    {
        EncodingDecision decision = WithSchema(EncodingAction.ReplaceId, isRequested ? Stated : IdOfOtherRegistry, schema, input, facts);
        bool mayLackId = decision.Format == PayloadFormat.Unprefixed || !isRequested;
        if (mayLackId && facts.FitsWithoutId(schema))
        {
            return Keep(Stated);
        }

        if (facts.FitsAfterId(schema))
        {
            return decision;
        }

        if (input.IsFullyDecoded)
        {
            return decision with { Action = EncodingAction.EncodeDecoded, KeepsMisfit = !isRequested };
        }

        return new(isRequested ? EncodingAction.Refuse : EncodingAction.Keep, BytesDoNotFit, schema);
    }

    private static EncodingReason ReasonToKeepBytes(in PartInput input, IEncodingFacts facts)
    {
        if (!facts.Topic.HasSchema)
        {
            bool misleads = input is { HasIdPrefix: true, MayBeNumber: false } && facts.HasRegistry && facts.PrefixId != IdStanding.Unknown;
            return misleads ? UnconfirmedId : Stated;
        }

        if (facts.Topic.IsUnprefixed && facts.FitsTopicWithoutId)
        {
            return Stated;
        }

        return input.HasIdPrefix ? UnconfirmedId : RawBesideSchema;
    }

    private static SchemaOrigin? AvailableSchema(IEncodingFacts facts)
    {
        if (facts.HasGivenSchema)
        {
            return SchemaOrigin.Given;
        }

        return facts.Topic.HasSchema ? SchemaOrigin.Topic : null;
    }

    /// <summary>The formats auto and schema leave open whether the bytes begin with the schema id.</summary>
    private static EncodingDecision WithSchema(
        EncodingAction action, EncodingReason reason, SchemaOrigin schema, in PartInput input, IEncodingFacts facts)
    {
        bool omitsId = input.Format is PayloadFormat.Auto or PayloadFormat.Schema && schema switch
        {
            SchemaOrigin.Topic => facts.Topic.IsUnprefixed,
            SchemaOrigin.Given => input.OptionFormat == PayloadFormat.Unprefixed,
            _ => false,
        };
        return new(action, reason, schema, omitsId ? PayloadFormat.Unprefixed : input.Format);
    }

    private static EncodingDecision Keep(EncodingReason reason) => new(EncodingAction.Keep, reason);
}
