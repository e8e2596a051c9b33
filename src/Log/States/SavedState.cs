namespace Compat.Log.States;

/// <summary>The content of state.json: everything in a state file except the records. It names no node and no cluster.</summary>
public sealed class SavedState
{
    /// <summary>The format that this release writes. It reads every format up to this one.</summary>
    public const int Format = 1;

    /// <summary>The topics. The internal topics of the coordinators are never among them.</summary>
    public List<SavedTopic> Topics { get; } = [];

    /// <summary>The groups that have positions or settings.</summary>
    public List<SavedGroup> Groups { get; } = [];

    /// <summary>The dynamic settings for all brokers.</summary>
    public Dictionary<string, string> ClusterSettings { get; } = [];

    /// <summary>The ACLs.</summary>
    public List<SavedAcl> Acls { get; } = [];

    /// <summary>The quotas, one entry for each value.</summary>
    public List<SavedQuota> Quotas { get; } = [];

    /// <summary>The SCRAM credentials, if the user asked for them.</summary>
    public List<SavedCredential> Credentials { get; } = [];

    /// <summary>The producers whose last transaction is committed although a partition may lack its marker. Every other open transaction is aborted.</summary>
    public HashSet<long> CommittedProducers { get; } = [];

    /// <summary>The length of all segments.</summary>
    public long SegmentBytes
    {
        get
        {
            long bytes = 0;
            foreach (SavedTopic topic in Topics)
            {
                foreach (SavedPartition partition in topic.Partitions)
                {
                    foreach (SavedSegment segment in partition.Segments)
                    {
                        bytes += segment.Length;
                    }
                }
            }

            return bytes;
        }
    }
}

/// <summary>A topic of a state.</summary>
public sealed class SavedTopic(string name, int replicationFactor)
{
    /// <summary>The name.</summary>
    public string Name => name;

    /// <summary>The number of replicas at the source.</summary>
    public int ReplicationFactor => replicationFactor;

    /// <summary>The topic's own settings.</summary>
    public Dictionary<string, string> Settings { get; } = [];

    /// <summary>All partitions by index, also the empty ones.</summary>
    public List<SavedPartition> Partitions { get; } = [];
}

/// <summary>A partition of a state.</summary>
public sealed class SavedPartition
{
    /// <summary>The log start offset. The segments may have batches below it.</summary>
    public long Start { get; set; }

    /// <summary>The log end offset. The last batch may end below it.</summary>
    public long End { get; set; }

    /// <summary>The segments by ascending offset.</summary>
    public List<SavedSegment> Segments { get; } = [];
}

/// <summary>Reads a segment at a position, and returns the number of bytes read. <see cref="Platform.Files.IStorageFile.Read"/> is one.</summary>
public delegate int SegmentContent(Span<byte> destination, long position);

/// <summary>A segment file of a state: whole batches of magic 2.</summary>
/// <param name="baseOffset">The offset in its name. No batch begins below it.</param>
/// <param name="length">Its bytes.</param>
/// <param name="content">Supplies the bytes to the writer. A state that was read has none.</param>
public sealed class SavedSegment(long baseOffset, long length, SegmentContent? content = null)
{
    /// <summary>The offset in its name.</summary>
    public long BaseOffset => baseOffset;

    /// <summary>Its bytes.</summary>
    public long Length { get; internal set; } = length;

    internal SegmentContent? Content => content;
}

/// <summary>A group without its members.</summary>
/// <param name="id">The group id.</param>
/// <param name="isShareGroup">Whether the positions are a share group's start offsets and not committed offsets.</param>
public sealed class SavedGroup(string id, bool isShareGroup = false)
{
    /// <summary>The group id.</summary>
    public string Id => id;

    /// <summary>Whether the positions are a share group's start offsets.</summary>
    public bool IsShareGroup => isShareGroup;

    /// <summary>The group's own settings.</summary>
    public Dictionary<string, string> Settings { get; } = [];

    /// <summary>The positions, in partitions of the same state.</summary>
    public List<SavedPosition> Positions { get; } = [];
}

/// <summary>The next offset that a group reads in a partition, and the text that it committed with it.</summary>
public sealed class SavedPosition(string topic, int partition, long offset, string metadata = "")
{
    /// <summary>The topic.</summary>
    public string Topic => topic;

    /// <summary>The partition.</summary>
    public int Partition => partition;

    /// <summary>The next offset to read.</summary>
    public long Offset => offset;

    /// <summary>The text of the commit.</summary>
    public string Metadata => metadata;
}

/// <summary>An ACL, with the protocol's codes.</summary>
public sealed class SavedAcl(sbyte resourceType, string resourceName, sbyte patternType, string principal, string host, sbyte operation, sbyte permissionType)
{
    /// <summary>The kind of resource.</summary>
    public sbyte ResourceType => resourceType;

    /// <summary>The resource's name or prefix.</summary>
    public string ResourceName => resourceName;

    /// <summary>Literal or prefixed.</summary>
    public sbyte PatternType => patternType;

    /// <summary>The principal, such as User:alice.</summary>
    public string Principal => principal;

    /// <summary>The client's address, or *.</summary>
    public string Host => host;

    /// <summary>The operation.</summary>
    public sbyte Operation => operation;

    /// <summary>Allow or deny.</summary>
    public sbyte PermissionType => permissionType;
}

/// <summary>One quota value, such as producer_byte_rate.</summary>
public sealed class SavedQuota(string key, double value)
{
    /// <summary>The names by entity type (user, client-id, ip). A null name is the default entity.</summary>
    public Dictionary<string, string?> Entity { get; } = [];

    /// <summary>The quota's name.</summary>
    public string Key => key;

    /// <summary>The limit.</summary>
    public double Value => value;
}

/// <summary>A SCRAM credential as the metadata log stores it.</summary>
public sealed class SavedCredential(string user, sbyte mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey)
{
    /// <summary>The user's name.</summary>
    public string User => user;

    /// <summary>1 for SCRAM-SHA-256, 2 for SCRAM-SHA-512.</summary>
    public sbyte Mechanism => mechanism;

    /// <summary>The iterations of the hash.</summary>
    public int Iterations => iterations;

    /// <summary>The salt.</summary>
    public byte[] Salt => salt;

    /// <summary>StoredKey of RFC 5802.</summary>
    public byte[] StoredKey => storedKey;

    /// <summary>ServerKey of RFC 5802.</summary>
    public byte[] ServerKey => serverKey;
}
