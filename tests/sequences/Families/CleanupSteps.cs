namespace Compat.Sequences.Tests;

/// <summary>Compaction and retention. They run only within the step `clean`, so their input is certain.</summary>
internal class CleanupSteps(ClientContext context) : SequenceClient(context)
{
    public const string Topic = "a";

    /// <summary>The settings under which the broker removes nothing.</summary>
    public static Dictionary<string, object?> Idle => new()
    {
        ["cleanup.policy"] = "delete",
        ["retention.ms"] = -1,
        ["retention.bytes"] = -1,
        ["min.compaction.lag.ms"] = 0,
        ["min.cleanable.dirty.ratio"] = 0,
    };

    /// <summary>How long the broker's background work may take to reach the expected answer.</summary>
    protected int CatchUpMs => Pace == Pace.Patient ? 30_000 : 5_000;

    [Step("clean")]
    public async Task<object?> CleanAsync(Dictionary<string, object?> settings)
    {
        await ConfigureAsync(Topic, settings);
        Json content = await ContentAtRestAsync();
        await ConfigureAsync(Topic, Idle);
        return content;
    }

    [Step("trim")]
    public async Task<object?> TrimAsync(int percent)
    {
        await DeleteRecordsAsync(Topic, 0, percent);
        return await ContentAtRestAsync();
    }

    // The content must also stay the same for several of the cleaner's rounds. Otherwise a broker that removes too much could pass on its way.
    private async Task<Json> ContentAtRestAsync()
    {
        Json seen = await Polling.UntilAsync(ReadAsync, content => Pace == Pace.Recording || Expected.Accepts(content), CatchUpMs);
        Json before;
        do
        {
            before = seen;
            await Polling.PauseAsync(IsPatient ? 1800 : 600);
            seen = await ReadAsync();
        }
        while (seen != before);
        return seen;

        async Task<Json> ReadAsync() => Json.Of(await ConsumeAsync(Topic, 0, ReadCommitted));
    }
}
