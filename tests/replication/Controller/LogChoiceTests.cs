using System.Collections.Immutable;
using System.Globalization;
using Compat.Replication.Controller;
using Compat.Wire.Messages;

namespace Compat.Replication.Tests.Controller;

/// <summary>
/// Which log leads if no replica is known to be whole. A log is written as its epochs with their start offsets, its end, and its high watermark.
/// An exclamation mark is a known loss. Broker 1 has led last.
/// </summary>
public class LogChoiceTests
{
    [Theory]
    [InlineData("equal logs leave the last leader", 1, "1@0 30 30", "1@0 30 30")]
    [InlineData("a whole log beats an equal one with a hole", 2, "1@0 30 30 !", "1@0 30 30")]
    [InlineData("a longer log beats a whole one", 1, "1@0 31 31 !", "1@0 30 30")]
    [InlineData("the longest log", 3, "1@0 10 10 !", "1@0 20 0", "1@0 30 0")]
    [InlineData("the latest epoch before the longest log", 3, "0 0 !", "1@0 50 10", "1@0 2@10 20 10")]
    [InlineData("an older copy gives way without a high watermark", 2, "1@0 10 10", "1@0 2@10 3@20 30 0")]
    [InlineData("so does a leader that a power failure has emptied", 2, "0 0", "1@0 30 0")]
    [InlineData("a former leader's uncommitted records do not beat the last leader", 1, "1@0 15 0", "1@0 2@10 12 10")]
    [InlineData("nor a replica that has committed more", 2, "0 0 !", "1@0 15 15", "1@0 2@10 12 10")]
    [InlineData("committed records beat the last leader's other ones", 2, "1@0 15 10", "1@0 2@10 12 12")]
    [InlineData("an old end does not beat a leader that has deleted its epoch", 1, "100 100", "1@0 120 50")]
    [InlineData("an older copy that has deleted all its records gives way", 2, "37 37", "1@37 39 37")]
    [InlineData("a replica without a log never leads", 2, "-1 -1 !", "0 0")]
    [InlineData("no replica has a log", null, "-1 -1 !", "-1 -1 !")]
    public void The_best_log_leads(string rule, int? expected, params string[] logs)
    {
        List<LogReport> reports = [.. logs.Select((log, index) => Parse(index + 1, log))];
        ImmutableArray<int> replicas = [.. reports.Select(report => report.BrokerId)];
        var partition = new Vacancy(replicas, Isr: [], Eligible: [], LastLeader: 1, Running: replicas);

        Assert.True(expected == Succession.Decide(partition, reports, TimeSpan.Zero).Leader, rule);
        reports.Reverse();
        Assert.True(expected == Succession.Decide(partition, reports, TimeSpan.Zero).Leader, $"{rule}, in the other order");
    }

    internal static LogReport Parse(int broker, string text)
    {
        string[] words = text.TrimEnd('!', ' ').Split(' ');
        return new LogReport(broker, BrokerEpoch: 0, new DescribeReplicasResponse.ReplicaLog
        {
            Epochs = [.. words[..^2].Select(word => word.Split('@')).Select(pair => new DescribeReplicasResponse.EpochStart { Epoch = Number(pair[0]), StartOffset = Number(pair[1]) })],
            EndOffset = Number(words[^2]),
            HighWatermark = Number(words[^1]),
            MayLackRecords = text.EndsWith('!'),
        });

        static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);
    }
}
