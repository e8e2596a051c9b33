using Compat.Wire;

namespace Compat.Coordination.Logs;

/// <summary>One leader epoch of a partition.</summary>
internal sealed record PartitionEpoch(TopicPartition Partition, Uuid TopicId, int Epoch);
