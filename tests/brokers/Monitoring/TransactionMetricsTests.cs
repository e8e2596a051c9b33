using Compat.Brokers.Tests.Data;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Monitoring;

public class TransactionMetricsTests
{
    [Fact]
    public async Task Transactions_are_counted_by_state()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("transaction.state.log.num.partitions=2");
        await broker.CreateTopicAsync("t");
        await broker.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "a", KeyType = 1 }, 2);
        foreach (string id in new[] { "a", "b", "c" })
        {
            InitProducerIdResponse producer = await broker.AskAsync<InitProducerIdRequest, InitProducerIdResponse>(new() { TransactionalId = id, TransactionTimeoutMs = 60_000 }, 4);
            Assert.Equal(ErrorCode.None, producer.ErrorCode);
            if (id == "a")
            {
                await broker.AskAsync<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(
                    new()
                    {
                        V3AndBelowTransactionalId = id,
                        V3AndBelowProducerId = producer.ProducerId,
                        V3AndBelowProducerEpoch = producer.ProducerEpoch,
                        V3AndBelowTopics = [new() { Name = "t", Partitions = [0] }],
                    },
                    3);
                using var batch = new RecordBatchBuilder { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, BaseSequence = 0, IsTransactional = true };
                await broker.AskAsync<ProduceRequest, ProduceResponse>(
                    new()
                    {
                        TransactionalId = id,
                        Acks = -1,
                        TimeoutMs = 30_000,
                        TopicData = [new() { Name = "t", PartitionData = [new() { Index = 0, Records = DataFixture.BatchOf(batch, "open") }] }],
                    },
                    11);
            }
        }

        Dictionary<string, double> samples = await broker.ScrapeAsync();
        const string States = "kafka_coordinator_transaction_transactionstatemanager_numtransactionalids";
        Assert.Equal((1, 2, 0), (samples[States + "{state=\"Ongoing\"}"], samples[States + "{state=\"Empty\"}"], samples[States + "{state=\"PrepareCommit\"}"]));
        Assert.Equal(1, samples["kafka_cluster_partition_laststableoffsetlag{topic=\"t\",partition=\"0\"}"]);
        Assert.Equal(2, samples["kafka_server_metadataloader_finalizedlevel{featureName=\"transactionVersion\"}"]);
        string[] others =
        [
            "kafka_coordinator_transaction_transactionmarkerchannelmanager_unknowndestinationqueuesize",
            "kafka_server_transaction_coordinator_metrics_partition_load_time_avg",
            "kafka_server_transaction_coordinator_metrics_partition_load_time_max",
            "kafka_server_addpartitionstotxnmanager_verificationfailurerate_count",
            "kafka_server_addpartitionstotxnmanager_verificationtimems_count",
            "kafka_server_addpartitionstotxnmanager_verificationtimems_sum",
            "kafka_server_replicamanager_produceridcount",
            "kafka_server_replicamanager_partitionswithlatetransactionscount",
        ];
        Assert.Empty(others.Except(samples.Keys));
    }
}
