namespace Compat.Clients.Tests.LogShapes;

/// <summary>What responses to Fetch must look like, so that clients which the tests cannot install read them too.</summary>
public enum ShapeRule
{
    /// <summary>kafka-go panics at two empty batches between records.</summary>
    NoTwoEmptyBatches,

    /// <summary>Such a response stops kafkajs, and sends kafka-go back to offset 1. One empty batch may end the log above Fetch v10.</summary>
    NotOnlyEmptyBatches,

    /// <summary>kafka-python 3 and aiokafka fail at a control batch without records, at <c>read_committed</c>.</summary>
    NoEmptiedMarker,

    /// <summary>kafka-go stops if a response ends with a compressed batch that has lost its last records.</summary>
    NoShortenedCompressedEnd,

    /// <summary>Java and librdkafka reach the log's end only if a batch does.</summary>
    ReachesEnd,
}
