using Compat.Operations.Redrive;
using Compat.Wire;

namespace Compat.Operations.Tracing;

/// <summary>The position of a record.</summary>
internal readonly record struct RecordPlace(TopicPartition Partition, long Offset)
{
    public static RecordPlace? SourceOf(DeadLetter? letter) => letter is { HasSource: true } ? new(letter.Source, letter.SourceOffset) : null;

    /// <summary>The form that <c>compat trace</c> accepts.</summary>
    public override string ToString() => $"{Partition.Topic} {Partition.Partition}@{Offset}";
}
