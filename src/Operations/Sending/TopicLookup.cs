using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;

namespace Compat.Operations.Sending;

/// <summary>Looks up the format of a topic's keys or values once, so that all records and passes of a write get the same one.</summary>
internal sealed class TopicLookup(WriteTarget target, bool isKey, FormatChoice choice)
{
    public WriteTarget Target => target;

    public bool IsKey => isKey;

    public FormatChoice Choice => choice;

    public ImportedIds Ids { get; } = new(target.Topic, isKey);

    public TopicFormat Format => field ??= ReadFormat();

    /// <summary>The schema of a <see cref="Format"/> that has one.</summary>
    public WriterSchema Schema => field ??= new WriterSchema(Format.Schema!, Format.SchemaId, Format.Subject) { Message = Format.Message };

    /// <summary>Why the registry gave no answer, if the write can continue without one.</summary>
    public string? RegistryProblem { get; private set; }

    private TopicFormat ReadFormat()
    {
        try
        {
            return target.Decide(isKey, choice);
        }
        catch (Exception e) when (e is RegistryClientException or SchemaException && !choice.NamesSchema && !target.Policy.EnforcesSchemas)
        {
            RegistryProblem = e.Message;
            return TopicFormat.Decide(registry: null, target.Topic, isKey);
        }
    }
}
