// A test as a user of 0.5.0 wrote it. Do not adapt it to a later release.
using System.Diagnostics;
using Compat.Testing;

const int JavaPartition = 4;
await using TestKafka kafka = await TestKafka.StartAsync(new() { Strict = true });
await kafka.CreateTopicAsync("prices", partitions: 6);
using var application = Process.Start("sh", $"application.sh {kafka.BootstrapServers} keys -X partitioner=murmur2_random");
await application.WaitForExitAsync();

KafkaTopic later = await kafka.Topic("prices").FromNowAsync();
await later.ProduceAsync("a", """{"cents":5}""");
await later.ProduceAsync("a", null);
await later.InPartition(JavaPartition).ShouldHaveAsync(2);
await later.ShouldReceiveTombstoneAsync("a");
await later.ShouldNotReceiveAsync(TimeSpan.Zero, value: """{"cents":6}""");
await kafka.ResetAsync();
await later.ShouldHaveAsync(0);
