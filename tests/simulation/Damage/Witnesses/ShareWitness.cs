using Compat.Replication.Metadata;
using Compat.Simulation.Clients;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>A share group gets the stored bytes and no accepted record again. Its start offset never falls, and passes no record that it has not got.</summary>
internal sealed class ShareWitness(SimulationContext context, Ledger records) : Witness(context, TopicName.ShareGroupState)
{
    private readonly HashSet<long> _delivered = [];
    private readonly HashSet<long> _accepted = [];
    private long _start;
    private bool _hasStart;

    protected override int Questions => _hasStart ? 1 : 0;

    private TopicPartition Partition => records.Partition;

    // One batch at a time, so that the group still has old records to read after the damage.
    public override async Task ChangeAsync()
    {
        if (!_hasStart)
        {
            await new ShareSessionClient(Application).InitializeAsync(Partition);
            _hasStart = true;
        }

        (List<long> offsets, bool isAccepted) = await new ShareSessionClient(Application).ReadAsync(Partition, maxRecords: 1, Check);
        if (isAccepted)
        {
            _accepted.UnionWith(offsets);
        }
    }

    protected override async Task<bool> AskAsync(int question)
    {
        var request = new DescribeShareGroupOffsetsRequest
        {
            Groups = [new() { GroupId = ShareSessionClient.Group, Topics = [new() { TopicName = Partition.Topic, Partitions = [Partition.Partition] }] }],
        };
        long start = 0;
        ErrorCode error = await new GroupClient(Client, ShareSessionClient.Group).AskAsync(
            ClusterClient.Request(request),
            response => response.Groups[0] is { ErrorCode: not ErrorCode.None } failed ? failed.ErrorCode : response.Groups[0].Topics[0].Partitions[0].ErrorCode,
            response => start = response.Groups[0].Topics[0].Partitions[0].StartOffset);
        if (!IsSuccess(error, "DescribeShareGroupOffsets"))
        {
            return false;
        }

        Require(start >= _start || IsLossAllowed || records.HasLoss, $"the start offset of the share group was {_start} and is {start}");
        long[] skipped = [.. records.Offsets.Where(offset => offset < start && !_delivered.Contains(offset))];
        Require(skipped is [] || IsLossAllowed || records.HasLoss, $"the share group starts at offset {start} and never got {string.Join(", ", skipped)}");
        _start = start;
        return true;
    }

    private void Check(ShareFetchResponse response)
    {
        IsSuccess(response.ErrorCode, "ShareFetch");
        foreach (ShareFetchResponse.PartitionData data in response.Responses.SelectMany(topic => topic.Partitions))
        {
            if ((data.ErrorCode == ErrorCode.CorruptMessage && records.HasLoss) || !IsSuccess(data.ErrorCode, $"ShareFetch of {Partition}"))
            {
                continue;
            }

            records.Check(data.Records.Memory);
            foreach (long offset in data.AcquiredRecords.SelectMany(range => Enumerable.Sequence(range.FirstOffset, range.LastOffset, 1)))
            {
                Require(!_accepted.Contains(offset) || IsLossAllowed || records.HasLoss, $"the share group has accepted offset {offset} and gets it again");
                _delivered.Add(offset);
            }
        }
    }
}
