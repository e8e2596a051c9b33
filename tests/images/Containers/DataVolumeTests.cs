using Compat.Images.Containers;

namespace Compat.Images.Tests.Containers;

public class DataVolumeTests
{
    [Theory]
    [InlineData("/var/lib/kafka rw", "/var/lib/kafka/data")]
    [InlineData("/bitnami/kafka rw,relatime", "/bitnami/kafka/data")]
    [InlineData("/kafka rw", "/kafka/kafka-logs-host")]
    [InlineData("/kafka/data rw", "/kafka/data")]
    [InlineData("/tmp/kafka-logs rw", "/tmp/kafka-logs")]
    [InlineData("/kafka ro", DataVolume.Own)]
    [InlineData("/tmp rw", DataVolume.Own)]
    [InlineData("/bitnami/kafka/config rw", DataVolume.Own)]
    [InlineData("/var/lib/kafka/dat rw", DataVolume.Own)]
    public void A_writable_mount_at_a_known_path_takes_the_data(string mount, string expected) =>
        Assert.Equal(expected, DataVolume.Select(MountInfo(mount), "host", _ => false));

    [Fact]
    public void Of_two_volumes_the_one_with_data_is_used() => Assert.Equal(
        "/tmp/kafka-logs", DataVolume.Select(MountInfo("/var/lib/kafka/data rw", "/tmp/kafka-logs rw"), "host", path => path == "/tmp/kafka-logs"));

    private static string MountInfo(params string[] mounts) => string.Concat(mounts.Prepend("/ rw").Select(mount => $"36 35 98:0 /source {mount} - ext4 /dev/vda rw\n"));
}
