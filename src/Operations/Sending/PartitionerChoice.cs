using Compat.Client.Producing;

namespace Compat.Operations.Sending;

/// <summary>Offers the partitioners to a user.</summary>
internal static class PartitionerChoice
{
    /// <summary>Sentences for a user who has chosen none with <paramref name="option"/>.</summary>
    public static string DescribeAsAssumed(this KeyPartitioner assumed, string option) =>
        $"The partitioner is assumed to be {assumed.Name}. To place keys as their producer does, use {option} with {KeyPartitioner.Choices}.";
}
