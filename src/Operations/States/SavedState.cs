using System.Text.Json.Serialization;

namespace Compat.Operations.States;

/// <summary>The content of state.json: everything in a state file except the records. It names no node and no cluster.</summary>
public sealed record SavedState
{
    /// <summary>The format that this release writes. It reads every format up to this one.</summary>
    public const int Format = 1;

    /// <summary>The format of the file.</summary>
    [JsonPropertyName("format")]
    [JsonRequired]
    public int FileFormat { get; set; } = Format;

    /// <summary>The topics. The internal topics of the coordinators are never among them.</summary>
    [JsonRequired]
    public List<SavedTopic> Topics { get; set; } = [];

    /// <summary>The groups that have positions or settings.</summary>
    [JsonRequired]
    public List<SavedGroup> Groups { get; set; } = [];

    /// <summary>The dynamic settings for all brokers.</summary>
    [JsonRequired]
    public Dictionary<string, string> ClusterSettings { get; set; } = [];

    /// <summary>Topic settings that the topics inherited from a broker's own settings. They override the cluster's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? TopicDefaults { get; set; }

    /// <summary>The ACLs.</summary>
    [JsonRequired]
    public List<SavedAcl> Acls { get; set; } = [];

    /// <summary>The quotas, one entry for each value.</summary>
    [JsonRequired]
    public List<SavedQuota> Quotas { get; set; } = [];

    /// <summary>The SCRAM credentials, if the user asked for them.</summary>
    [JsonRequired]
    public List<SavedCredential> Credentials { get; set; } = [];

    /// <summary>
    /// The producers whose last transaction is committed although a partition may lack its marker. Every other open transaction is
    /// aborted.
    /// </summary>
    [JsonRequired]
    public HashSet<long> CommittedProducers { get; set; } = [];

    /// <summary>The length of all segments.</summary>
    [JsonIgnore]
    public long SegmentBytes => Segments.Sum(segment => segment.Length);

    internal IEnumerable<SavedSegment> Segments =>
        Topics.SelectMany(topic => topic.Partitions).SelectMany(partition => partition.Segments);
}

/// <summary>A topic of a state.</summary>
public sealed record SavedTopic(
    [property: JsonRequired] string Name,
    [property: JsonRequired] int ReplicationFactor)
{
    /// <summary>The topic's own settings.</summary>
    [JsonRequired]
    public Dictionary<string, string> Settings { get; set; } = [];

    /// <summary>All partitions by index, also the empty ones.</summary>
    [JsonRequired]
    public List<SavedPartition> Partitions { get; set; } = [];
}

/// <summary>A partition of a state.</summary>
public sealed record SavedPartition
{
    /// <summary>The log start offset. The segments may have batches below it.</summary>
    [JsonRequired]
    public long Start { get; set; }

    /// <summary>The log end offset. The last batch may end below it.</summary>
    [JsonRequired]
    public long End { get; set; }

    /// <summary>The segments by ascending offset.</summary>
    [JsonRequired]
    public List<SavedSegment> Segments { get; set; } = [];
}

/// <summary>
/// Reads a segment at a position, and returns the number of bytes read. <see cref="Platform.Files.IStorageFile.Read"/> is one.
/// </summary>
public delegate int SegmentContent(Span<byte> destination, long position);

/// <summary>A segment file of a state: whole batches of magic 2.</summary>
/// <param name="BaseOffset">The offset in its name. No batch begins below it.</param>
/// <param name="Length">Its bytes.</param>
[method: JsonConstructor]
public sealed record SavedSegment(
    [property: JsonRequired] long BaseOffset,
    [property: JsonRequired] long Length)
{
    /// <summary>Creates a segment that can be written.</summary>
    public SavedSegment(long baseOffset, long length, SegmentContent content)
        : this(baseOffset, length) => Content = content;

    /// <summary>Supplies the bytes to the writer. A state that was read has none.</summary>
    internal SegmentContent? Content { get; set; }
}

/// <summary>A group without its members.</summary>
/// <param name="Id">The group id.</param>
/// <param name="IsShareGroup">Whether the positions are a share group's start offsets and not committed offsets.</param>
public sealed record SavedGroup(
    [property: JsonRequired] string Id,
    [property: JsonRequired, JsonPropertyName("type"), JsonConverter(typeof(GroupTypeConverter))] bool IsShareGroup = false)
{
    /// <summary>The group's own settings.</summary>
    [JsonRequired]
    public Dictionary<string, string> Settings { get; set; } = [];

    /// <summary>The positions, in partitions of the same state.</summary>
    [JsonRequired]
    public List<SavedPosition> Positions { get; set; } = [];
}

/// <summary>The next offset that a group reads in a partition, and the text that it committed with it.</summary>
public sealed record SavedPosition(
    [property: JsonRequired] string Topic,
    [property: JsonRequired] int Partition,
    [property: JsonRequired] long Offset,
    [property: JsonRequired] string Metadata = "");

/// <summary>An ACL, with the protocol's codes.</summary>
public sealed record SavedAcl(
    [property: JsonRequired] sbyte ResourceType,
    [property: JsonRequired] string ResourceName,
    [property: JsonRequired] sbyte PatternType,
    [property: JsonRequired] string Principal,
    [property: JsonRequired] string Host,
    [property: JsonRequired] sbyte Operation,
    [property: JsonRequired] sbyte PermissionType);

/// <summary>One quota value, such as producer_byte_rate.</summary>
public sealed record SavedQuota(
    [property: JsonRequired] string Key,
    [property: JsonRequired] double Value)
{
    /// <summary>The names by entity type (user, client-id, ip). A null name is the default entity.</summary>
    [JsonRequired]
    public Dictionary<string, string?> Entity { get; set; } = [];
}

/// <summary>A SCRAM credential as the metadata log stores it. Mechanism 1 is SCRAM-SHA-256, and 2 is SCRAM-SHA-512.</summary>
public sealed record SavedCredential(
    [property: JsonRequired] string User,
    [property: JsonRequired] sbyte Mechanism,
    [property: JsonRequired] int Iterations,
    [property: JsonRequired] byte[] Salt,
    [property: JsonRequired] byte[] StoredKey,
    [property: JsonRequired] byte[] ServerKey);
