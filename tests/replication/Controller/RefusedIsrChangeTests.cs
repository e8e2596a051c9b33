using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

public class RefusedIsrChangeTests
{
    [Fact]
    public void A_refusal_names_no_leader()
    {
        Given given = new([Broker(1)]);
        Decision<AlterPartitionResponse> decision = AlterPartition.Decide(
            given.Turn, new AlterPartitionRequest { BrokerId = 1, BrokerEpoch = 10, Topics = [new() { TopicId = Id(1), Partitions = [new()] }] });
        AlterPartitionResponse.PartitionData refused = decision.Response.Topics[0].Partitions[0];
        Assert.Equal((ErrorCode.UnknownTopicId, -1), (refused.ErrorCode, refused.LeaderId));
    }
}
