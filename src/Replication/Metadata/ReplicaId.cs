using Compat.Wire;

namespace Compat.Replication.Metadata;

/// <summary>A partition by its topic's id, which a recreated topic does not share.</summary>
internal readonly record struct ReplicaId(Uuid TopicId, int Partition);
