using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>Looks up the format of a topic's keys or values once, so that all records and passes of a write get the same one.</summary>
internal sealed class TopicLookup(WriteTarget target, bool isKey, WriteOptions options)
{
    public WriteTarget Target => target;

    public bool IsKey => isKey;

    public FormatChoice Choice => isKey ? options.Key : options.Value;

    public ImportedIds Ids { get; } = new(target.Topic, isKey);

    public TopicFormat Format => field ??= ReadFormat();

    /// <summary>The schema of a <see cref="Format"/> that has one.</summary>
    public WriterSchema Schema => field ??= new WriterSchema(Format.Schema!, Format.SchemaId, Format.Subject) { Message = Format.Message };

    /// <summary>Why the registry gave no answer, if the user has not asked for a schema.</summary>
    public string? RegistryProblem { get; private set; }

    private TopicFormat ReadFormat()
    {
        try
        {
            return target.Decide(isKey, Choice);
        }
        catch (Exception e) when (e is RegistryClientException or SchemaException && !Choice.NamesSchema && !target.Policy.EnforcesSchemas)
        {
            // Whoever names the format of the values can write without the registry.
            RegistryProblem = options.Value.Format.IsPlain() ? null : e.Message;
            return TopicFormat.Decide(registry: null, target.Topic, isKey);
        }
    }
}
