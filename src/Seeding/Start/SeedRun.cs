using Compat.Brokers.Hosting;
using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Seeding.Sources;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Start;

/// <summary>Applies checked sources to started brokers, completely or not at all.</summary>
/// <param name="context">The start.</param>
/// <param name="brokers">The brokers of this process.</param>
/// <param name="sources">The sources.</param>
/// <param name="withRecords">A file with records or a state; null if there are only declarations.</param>
internal sealed class SeedRun(SeedContext context, IReadOnlyList<Broker> brokers, IReadOnlyList<ISeedSource> sources, SeedFile? withRecords)
{
    // The controller limits the records of one request.
    private const int TopicsPerRequest = 1000;

    private readonly TopicMarks _marks = new(brokers[0].Options);

    public static SeedException NeedsOneProcess(SeedFile file) => SeedException.At(
        file.Path, 0, "records and states are loaded only if the whole cluster is one process, as with --brokers 3. Remove the file from this start; topics and users work in every cluster");

    /// <exception cref="BrokerStartException">A source cannot be applied.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await using (var before = new SeedTarget(context, brokers, []))
            {
                await PrepareAsync(before, stopping);
            }

            await using var target = new SeedTarget(context, brokers, sources.SelectMany(source => source.Topics));
            foreach (ISeedSource source in sources)
            {
                source.Compare(target, stopping);
            }

            try
            {
                await ApplyAsync(target, stopping);
            }
            catch (Exception) when (!stopping.IsCancellationRequested)
            {
                await UndoAsync(target, stopping);
                throw;
            }
        }
        catch (Exception e) when (IsExpected(e))
        {
            throw new BrokerStartException(e is SeedException ? e.Message : $"Seed data cannot be applied: {e.Message}", e);
        }
    }

    private static bool IsExpected(Exception e) => e is SeedException or KafkaException or IOException or UnauthorizedAccessException;

    private static async Task DeleteAsync(SeedTarget target, IEnumerable<string> topics, CancellationToken stopping)
    {
        StartGate? gate = target.Brokers[0].Options.Gate;

        // A topic that was just created may not be in this broker's image yet, so all names are sent.
        foreach (string[] names in topics.Chunk(TopicsPerRequest))
        {
            var request = new DeleteTopicsRequest
            {
                Topics = [.. names.Select(name => new DeleteTopicsRequest.DeleteTopicState { Name = name })],
                TimeoutMs = (int)SeedTarget.Patience.TotalMilliseconds,
            };
            gate?.IsRemoving = true;
            DeleteTopicsResponse response = await target.AskControllerAsync(
                request, static response => response.Responses.Exists(result => result.ErrorCode == ErrorCode.NotController), stopping);
            gate?.IsRemoving = false;
            if (response.Responses.Find(result => result.ErrorCode is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition)) is { } refused)
            {
                throw new SeedException($"The incompletely loaded topic {refused.Name} cannot be deleted: {refused.ErrorMessage ?? $"{refused.ErrorCode}"}");
            }

            await target.WaitUntilAsync(image => !Array.Exists(names, image.Topics.ByName.ContainsKey), stopping);
        }
    }

    private async Task PrepareAsync(SeedTarget target, CancellationToken stopping)
    {
        // So that a topic can have a replica on each broker.
        await target.WaitUntilAsync(image => target.Hosts.All(host => image.Cluster.IsActive(host.NodeId)), stopping);
        if (_marks.Read() is { Length: > 0 } unfinished)
        {
            context.Warn($"The last start ended while it loaded seed data. Its incomplete topics are deleted: {SeedText.List(unfinished, max: 10)}");
            await DeleteAsync(target, unfinished, stopping);
        }

        _marks.Remove();
        if (withRecords is not null && !IsAlone(target.Image))
        {
            throw NeedsOneProcess(withRecords);
        }
    }

    private async Task ApplyAsync(SeedTarget target, CancellationToken stopping)
    {
        // A topic without records is complete as soon as it exists.
        if (withRecords is not null && target.NewTopics.Count > 0)
        {
            _marks.Write(target.NewTopics);
        }

        foreach (ISeedSource source in sources)
        {
            await source.CreateTopicsAsync(target, stopping);
        }

        if (withRecords is not null)
        {
            // The first broker has the topics. Every other one needs them too, before its replicas are filled.
            long offset = target.Image.Provenance.LastContainedOffset;
            await target.WaitUntilAsync(image => image.Provenance.LastContainedOffset >= offset, stopping);
        }

        foreach (ISeedSource source in sources)
        {
            await source.FillAsync(target, stopping);
        }

        await target.CommitAsync(stopping);
        foreach (ISeedSource source in sources)
        {
            await source.FinishAsync(target, stopping);
        }

        long last = target.Image.Provenance.LastContainedOffset;
        await target.WaitUntilAsync(image => image.Provenance.LastContainedOffset >= last, stopping);
        _marks.Remove();
    }

    private async Task UndoAsync(SeedTarget target, CancellationToken stopping)
    {
        try
        {
            for (int index = target.Undo.Count - 1; index >= 0; index--)
            {
                await target.Undo[index](stopping);
            }

            // Another process may have created the same topics, and may already serve them.
            if (IsAlone(target.Image) && (context.IsWholeCluster || withRecords is not null))
            {
                await DeleteAsync(target, target.NewTopics, stopping);
            }

            _marks.Remove();
        }
        catch (Exception e) when (IsExpected(e))
        {
            // The first error is the one to report. The marks stay for the next start.
            context.Warn($"Not all seed data could be removed again: {e.Message}");
        }
    }

    private bool IsAlone(MetadataImage image) => image.Cluster.Brokers.Values.Count(broker => !broker.Fenced) <= brokers.Count;
}
