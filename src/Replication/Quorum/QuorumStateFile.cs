using System.Globalization;
using System.Text;
using System.Text.Json;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>A node's persistent election state.</summary>
/// <param name="LeaderId">The leader of the epoch, -1 if unknown.</param>
/// <param name="LeaderEpoch">The latest epoch the node has taken part in.</param>
/// <param name="VotedId">The candidate that it voted for in that epoch, -1 if none.</param>
/// <param name="VotedDirectoryId">The directory id of that candidate.</param>
public sealed record QuorumState(int LeaderId, int LeaderEpoch, int VotedId, Uuid VotedDirectoryId)
{
    /// <summary>Before the first election.</summary>
    public static QuorumState Initial { get; } = new(-1, 0, -1, Uuid.Zero);

    /// <summary>Whether the node may have lost records or votes, and has not caught up with a leader since.</summary>
    internal bool MayLackRecords { get; init; }
}

/// <summary>
/// The file <c>quorum-state</c> in the directory of the metadata log: one line of JSON in Kafka's data version 0 or 1.
/// It is replaced whole and flushed before anything that depends on it leaves the node.
/// </summary>
internal sealed class QuorumStateFile(IStorage storage, string directory)
{
    public const string FileName = "quorum-state";

    // Kafka and earlier releases ignore these properties.
    private const string MayLackRecordsName = "mayLackRecords";
    private const string ChecksumName = "crc32c";
    private const int MaxFileBytes = 64 * 1024;

    public string FilePath => Path.Combine(directory, FileName);

    /// <summary>Reads the state; <see cref="QuorumState.Initial"/> if there is none.</summary>
    public QuorumState Read()
    {
        if (!storage.FileExists(FilePath))
        {
            return QuorumState.Initial;
        }
        using IStorageFile file = storage.Open(FilePath, StorageOpenMode.Existing);
        byte[] bytes = new byte[Math.Min(file.Length, MaxFileBytes)];
        int length = file.Read(bytes, 0);
        try
        {
            return Parse(bytes.AsMemory(0, length));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new MetadataException($"{FilePath} is not readable: {e.Message}", e);
        }
    }

    /// <summary>Replaces the state and returns when it is durable.</summary>
    /// <param name="state">The state.</param>
    /// <param name="voters">The voters; the level of kraft.version decides the data version of the file, and version 0 names them.</param>
    public void Write(QuorumState state, VoterSet voters) => storage.ReplaceAllText(FilePath, Format(state, voters), flush: true);

    private static QuorumState Parse(ReadOnlyMemory<byte> bytes)
    {
        using JsonDocument document = JsonDocument.Parse(bytes);
        JsonElement root = document.RootElement;
        int dataVersion = root.GetProperty("data_version").GetInt32();
        if (dataVersion is not (0 or 1))
        {
            throw new FormatException($"data_version {dataVersion} is not known.");
        }
        var state = new QuorumState(
            root.GetProperty("leaderId").GetInt32(),
            root.GetProperty("leaderEpoch").GetInt32(),
            root.GetProperty("votedId").GetInt32(),
            dataVersion == 1 ? Uuid.Parse(root.GetProperty("votedDirectoryId").GetString()!) : Uuid.Zero)
        {
            MayLackRecords = root.TryGetProperty(MayLackRecordsName, out JsonElement flag) && flag.GetBoolean(),
        };
        if (root.TryGetProperty(ChecksumName, out JsonElement checksum) && checksum.GetUInt32() != ChecksumOf(state))
        {
            throw new FormatException("Its checksum is wrong.");
        }

        return state;
    }

    // With a changed leader or epoch, the node would wait for a controller that does not exist, or vote twice.
    private static uint ChecksumOf(QuorumState state) => Crc32C.Compute(Encoding.UTF8.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{state.LeaderId} {state.LeaderEpoch} {state.VotedId} {(state.MayLackRecords ? 1 : 0)}")));

    // Numbers and an id need no escaping, so the start avoids loading a JSON writer.
    private static string Format(QuorumState state, VoterSet voters)
    {
        string vote = string.Create(
            CultureInfo.InvariantCulture, $"\"leaderId\":{state.LeaderId},\"leaderEpoch\":{state.LeaderEpoch},\"votedId\":{state.VotedId}");
        vote += state.MayLackRecords ? $",\"{MayLackRecordsName}\":true" : "";
        vote += string.Create(CultureInfo.InvariantCulture, $",\"{ChecksumName}\":{ChecksumOf(state)}");
        return voters.KRaftVersion == 0
            ? $$"""{"clusterId":"",{{vote}},"appliedOffset":0,"currentVoters":[{{string.Join(',', voters.Voters.Select(IdOf))}}],"data_version":0}"""
            : $$"""{{{vote}},"votedDirectoryId":"{{state.VotedDirectoryId}}","data_version":1}""";
    }

    private static string IdOf(Voter voter) => string.Create(CultureInfo.InvariantCulture, $$"""{"voterId":{{voter.NodeId}}}""");
}
