using System.Collections.Immutable;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>
/// The ids of the topics that were deleted last. They prove a deletion to a node that returns after the metadata log has expired. Any other
/// log without a topic is kept, because the metadata may be what was lost. Immutable.
/// </summary>
internal sealed class DeletedTopicIds
{
    /// <summary>The limit of remembered ids. The oldest one goes first.</summary>
    internal const int MaxIds = 10_000;

    private const int IdsPerRecord = 1_000;

    // Null while it is empty, so that a start without deletions does not load the type.
    private readonly ImmutableList<Uuid>? _ids;

    private DeletedTopicIds(ImmutableList<Uuid>? ids) => _ids = ids;

    public static DeletedTopicIds None { get; } = new(null);

    public HashSet<Uuid> ToSet() => _ids is null ? [] : [.. _ids];

    public DeletedTopicIds With(IReadOnlyCollection<Uuid> deleted)
    {
        if (deleted.Count == 0)
        {
            return this;
        }

        ImmutableList<Uuid> ids = (_ids ?? []).AddRange(deleted);
        return new DeletedTopicIds(ids.RemoveRange(0, Math.Max(0, ids.Count - MaxIds)));
    }

    /// <summary>The records of a snapshot. They are no-op records with a tagged field, which Kafka ignores.</summary>
    public IEnumerable<MetadataRecord> ToRecords() =>
        _ids?.Chunk(IdsPerRecord).Select(ids => new MetadataRecord(new NoOpRecord { DeletedTopicIds = [.. ids] }, 0)) ?? [];
}
