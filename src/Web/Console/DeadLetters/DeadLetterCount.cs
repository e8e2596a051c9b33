using System.Text.Json;
using Compat.Operations.Redrive;
using Compat.Wire;

namespace Compat.Web.Console.DeadLetters;

/// <summary>The dead letters of one topic that were not sent back, by cause. It continues where it stopped, so a poll reads only new records.</summary>
/// <param name="topic">The topic.</param>
/// <param name="version">Names the topic's id, its start offsets and the state of the progress topic. A count is valid while that stays the same.</param>
/// <param name="progress">What was sent back.</param>
/// <param name="next">The next offset to read, by partition.</param>
internal sealed class DeadLetterCount(string topic, string version, RedriveProgress progress, long[] next)
{
    /// <summary>Further causes count only in the total.</summary>
    private const int MaxCauses = 50;

    /// <summary>A cause with longer names and reason counts only in the total.</summary>
    private const int MaxTextLength = 1000;

    /// <summary>What a record takes from the budget besides its size.</summary>
    private const int RecordCost = 500;

    private readonly Lock _gate = new();
    private readonly List<Cause> _causes = [];

    public string Topic => topic;

    public string Version => version;

    public long Waiting { get; private set; }

    public long SentBack { get; private set; }

    /// <summary>Whether it has reached the end of every partition.</summary>
    public bool IsComplete { get; set; }

    /// <summary>Counts a partition up to an offset. Returns what is left of a budget in bytes, which is negative if it has stopped early.</summary>
    public async Task<long> ReadAsync(RecordSource reader, int partition, long end, long budget)
    {
        if (budget < 0)
        {
            return budget;
        }

        await foreach (StoredRecord record in reader.ReadAsync(new TopicPartition(topic, partition), next[partition], end))
        {
            next[partition] = record.Offset + 1;
            if (progress.Contains(partition, record.Offset))
            {
                SentBack++;
            }
            else if (DeadLetter.TryRead(partition, record) is { } letter)
            {
                Add(letter);
            }

            if ((budget -= record.Size + RecordCost) < 0)
            {
                return budget;
            }
        }

        next[partition] = Math.Max(next[partition], end);
        return budget;
    }

    public void Write(Utf8JsonWriter json)
    {
        lock (_gate)
        {
            json.WriteString("topic", topic);
            json.WriteNumber("waiting", Waiting);
            json.WriteNumber("sentBack", SentBack);
            json.WriteBoolean("complete", IsComplete);
            json.WriteObjects("causes", _causes, cause =>
            {
                json.WriteString("group", cause.Group);
                json.WriteString("source", cause.Source);
                json.WriteString("reason", cause.Reason);
                json.WriteNumber("deliveries", cause.Deliveries);
                json.WriteNumber("count", cause.Count);
                json.WriteNumber("newest", cause.NewestMs);
            });
        }
    }

    private void Add(DeadLetter letter)
    {
        lock (_gate)
        {
            Waiting++;
            Cause? cause = _causes.Find(each => each.Reason == letter.Reason && each.Group == letter.Group && each.Source == letter.Source.Topic);
            if (cause is null && _causes.Count < MaxCauses && letter.Reason.Length + letter.Group.Length + letter.Source.Topic.Length <= MaxTextLength)
            {
                _causes.Add(cause = new Cause(letter.Group, letter.Source.Topic, letter.Reason));
            }

            if (cause is not null)
            {
                cause.Count++;
                cause.Deliveries = Math.Max(cause.Deliveries, letter.Deliveries);
                cause.NewestMs = Math.Max(cause.NewestMs, letter.Record.Timestamp);
            }
        }
    }

    private sealed class Cause(string group, string source, string reason)
    {
        public string Group => group;

        public string Source => source;

        public string Reason => reason;

        public long Count { get; set; }

        /// <summary>The most deliveries of one of its records.</summary>
        public int Deliveries { get; set; }

        public long NewestMs { get; set; }
    }
}
