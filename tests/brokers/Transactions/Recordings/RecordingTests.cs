namespace Compat.Brokers.Tests.Transactions.Recordings;

/// <summary>Holds the broker against what Apache Kafka was recorded to answer, when the recordings are at hand.</summary>
[Trait("Needs", "Recordings")]
public class RecordingTests
{
    /// <summary>Where Kafka errs: the end of a recording's name, the case, and what is right.</summary>
    private static readonly (string Recording, string Case, string Why)[] Better =
    [
        ("tv0/end-txn-v5", "abort, nothing ever opened", "new requests are served at every level of transaction.version; Kafka refuses them and blocks the transactional id"),
        ("tv0/produce-v12", "", "the same"),
        ("tv0/produce-v11", "partition not added, nothing open", "the partition has a leader, which asked the coordinator"),
        ("produce-sequence", "partition 2, sequence 1 after that", "a refused batch does not change what the next sequence number is"),
        ("franz-go-tv2/commit", "apiKeys[].maxVersion", "the recorded broker offered versions that are not stable"),
        ("produce-v1", "transactional id empty", "the same, after a refused batch"),
        ("produce-v1", "batch not transactional", "the same"),
        ("end-txn-v4", "abort, nothing ever opened", "an abort succeeds when nothing is open; Kafka's error is fatal to the client"),
        ("end-txn-v4", "abort after commit with the same epoch", "the same"),
        ("produce-v1", "abort what may be open", "the same"),
    ];

    /// <summary>Two brokers; a version of InitProducerId that is not stable; logs that the recording does not show.</summary>
    private static readonly string[] NotReplayed = ["wrong-coordinator", "two-phase-commit-on", "two-phase-commit-off", "hanging-transaction", "transactions-tool"];

    [Fact]
    public async Task Every_request_of_a_transaction_is_answered_as_by_Kafka()
    {
        string folder = Compat.Tests.Recordings.PathOf("transcripts/transactions");
        var differences = new List<string>();
        int answers = 0;
        foreach (string path in Directory.EnumerateFiles(folder, "*.jsonl", SearchOption.AllDirectories).Order())
        {
            string name = Path.ChangeExtension(Path.GetRelativePath(folder, path), null).Replace('\\', '/');
            if (!name.StartsWith("disk/", StringComparison.Ordinal) && !Array.Exists(NotReplayed, name.EndsWith))
            {
                await using Replay replay = await Replay.StartAsync(Recording.Read(folder, name));
                differences.AddRange((await replay.RunAsync()).Where(difference => !Array.Exists(Better, better => difference.Contains(better.Recording) && difference.Contains(better.Case))));
                answers += replay.Answers;
            }
        }

        Assert.True(differences.Count == 0, string.Join(Environment.NewLine, differences));
        Assert.True(answers > 1000, $"Only {answers} answers were compared.");
    }
}
