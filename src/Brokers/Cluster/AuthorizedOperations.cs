using Compat.Wire;
using static Compat.Wire.AclOperation;

namespace Compat.Brokers.Cluster;

/// <summary>
/// The operations of each resource type, as a bit set indexed by operation code (KIP-430). Without an authorizer, all of them are
/// allowed.
/// </summary>
internal static class AuthorizedOperations
{
    /// <summary>The value in a response if the request did not ask for the operations.</summary>
    public const int NotRequested = int.MinValue;

    /// <summary>The operations on a topic.</summary>
    public static int Topic { get; } = Bits(Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs);

    /// <summary>The operations on a group.</summary>
    public static int Group { get; } = Bits(Read, Delete, Describe, DescribeConfigs, AlterConfigs);

    /// <summary>The operations on the cluster.</summary>
    public static int Cluster { get; } = Bits(Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite);

    private static int Bits(params ReadOnlySpan<AclOperation> operations)
    {
        int bits = 0;
        foreach (AclOperation operation in operations)
        {
            bits |= 1 << (int)operation;
        }

        return bits;
    }
}
