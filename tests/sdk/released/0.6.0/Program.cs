// A test as a user of 0.6.0 wrote it. Do not adapt it to a later release.
using System.Diagnostics;
using Compat.Coordination.Shares.Delivery;
using Compat.Replication.Partitions;
using Compat.Testing;

await using TestKafka kafka = await TestKafka.StartAsync(new() { Strict = true });
await kafka.CreateTopicAsync("prices");
KafkaMoment empty = await kafka.SnapshotAsync();
KafkaFault slow = kafka.Faults.OnProduce(topic: "prices").Once().Delay(TimeSpan.FromMilliseconds(50));
kafka.Faults.OnFetch("prices", client: "billing").Optional().Close();
kafka.Faults.OnOffsetCommit("prices").Optional().LoseAnswer();
kafka.Faults.OnHeartbeat().Optional().Drop();

using var application = Process.Start("sh", $"application.sh {kafka.BootstrapServers} keys");
await application.WaitForExitAsync();
await slow.HitAsync();
await kafka.Topic("prices").ShouldHaveAsync(10);
await kafka.RestoreAsync(empty);
await kafka.Topic("prices").ShouldHaveAsync(0);

// Public members of the implementation must still compile, even if the broker no longer calls them.
internal static class Implementation
{
    public static void Refuse(Partition partition, byte[] batch) => partition.NoteRefused(batch, Compat.Wire.ErrorCode.NotEnoughReplicas);

    public static Task ConfirmAsync(SharePartition partition) => partition.ConfirmAsync();
}
