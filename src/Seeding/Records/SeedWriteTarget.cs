using Compat.Operations.Sending;
using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Seeding.Declarations;

namespace Compat.Seeding.Records;

/// <summary>A topic that one seed file fills. Its schemas are the schema files, which are registered when a record needs them.</summary>
internal sealed class SeedWriteTarget(RecordTopic topic, DeclaredFile entry, SeedSchemas schemas)
    : WriteTarget(topic.Name, new WritePolicy { EnforcesSchemas = true, Ids = IdOrigin.OtherRegistry })
{
    public override TopicRules Rules => topic.Rules;

    public override RemoteSchemas Registry => schemas.Registered;

    /// <summary>The entry's options, in which a declared schema file counts as the choice of its subject.</summary>
    public WriteOptions Options { get; } = entry.Options with
    {
        Key = WithFile(entry.Options.Key, entry.KeySchema, topic.KeySubject),
        Value = WithFile(entry.Options.Value, entry.Schema, topic.ValueSubject),
    };

    /// <summary>The first subject that a value has needed.</summary>
    public string? UsedSubject { get; private set; }

    public bool HasSchemaFile(bool isKey) => schemas.HasFile(SubjectOf(isKey));

    public override TopicFormat Decide(bool isKey, FormatChoice choice)
    {
        if (choice.Subject is null && !choice.Format.NeedsSchema() && !HasSchemaFile(isKey))
        {
            return TopicFormat.Decide(registry: null, Topic, isKey, choice);
        }

        Provide(SubjectOf(isKey));
        return TopicFormat.Decide(Registry, Topic, isKey, choice);
    }

    public override void Provide(string subject)
    {
        if (subject == SubjectOf(isKey: true))
        {
            schemas.Provide(subject, entry.KeySchema);
            return;
        }

        schemas.Provide(subject, subject == SubjectOf(isKey: false) ? entry.Schema : null);
        UsedSubject ??= subject;
    }

    private static FormatChoice WithFile(FormatChoice choice, string? path, string subject) =>
        path is null ? choice : choice with { Subject = choice.Subject ?? subject };

    private string SubjectOf(bool isKey) => isKey ? Options.Key.Subject ?? topic.KeySubject : Options.Value.Subject ?? topic.ValueSubject;
}
