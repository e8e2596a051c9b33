using Compat.Brokers.Configuration.Sources;
using Compat.Images.Containers;
using Compat.Platform.Processes;

namespace Compat.Images.Tests.Containers;

public class DataVolumeTests
{
    private const string Anonymous = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private const string Kafka = "/var/lib/kafka/data";

    private static readonly ConfigInputs Empty = new() { Host = new HostProfile(IsContainer: true, "/unused") };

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
        Assert.Equal(expected, Select(MountInfo(mount), _ => false));

    [Fact]
    public void Of_two_volumes_the_one_with_data_is_used() => Assert.Equal(
        "/tmp/kafka-logs", Select(MountInfo("/var/lib/kafka/data rw", "/tmp/kafka-logs rw"), path => path == "/tmp/kafka-logs"));

    [Theory]
    [InlineData(Anonymous, Kafka, "ext4", null, Kafka)]
    [InlineData(Anonymous, "/srv", "ext4", "/srv/logs", "/srv/logs")]
    [InlineData(Anonymous, "/srv", "ext4", "/srv/a,/srv/b", null)]
    [InlineData(Anonymous, "/srv", "ext4", "/other", null)]
    [InlineData(Anonymous, "/srv", "ext4", "/var/lib/compat/inner", null)]
    [InlineData(Anonymous, "/srv", "ext4", null, null)]
    [InlineData(Anonymous, Kafka, "tmpfs", null, null)]
    [InlineData("named", Kafka, "ext4", null, null)]
    public void Data_leaves_only_an_anonymous_volume_and_only_for_a_lasting_one(
        string name, string added, string type, string? inFile, string? target)
    {
        DataVolume volume = WithOwnData(name, added, type);

        ConfigInputs inputs = volume.AddTo(inFile is null ? Empty : Empty with { File = [new("log.dirs", inFile, "a file")] });

        Assert.Equal(target, volume.FindMoveTarget(inputs));
        Assert.Equal(target ?? DataVolume.Own, DataVolume.SettingIn(inputs)?.Value);
    }

    [Fact]
    public void An_argument_does_not_move_the_data_where_the_next_start_would_miss_it() => Assert.Null(
        WithOwnData(Anonymous, "/backup", "ext4").FindMoveTarget(Empty with { Overrides = OverrideSource.Parse(["log.dirs=/backup"]) }));

    [Fact]
    public void Data_does_not_move_to_another_anonymous_volume()
    {
        string mounts = $"""
            1 0 98:0 /docker/volumes/{Anonymous}/_data {DataVolume.Own} rw - ext4 /dev/vda rw
            2 0 98:0 /docker/volumes/{new string('b', 64)}/_data {Kafka} rw - ext4 /dev/vda rw
            """;
        var volume = new DataVolume(Mount.Parse(mounts), "host", path => path == DataVolume.Own);

        ConfigInputs inputs = volume.AddTo(Empty);

        Assert.Null(volume.FindMoveTarget(inputs));
        Assert.Equal(DataVolume.Own, DataVolume.SettingIn(inputs)?.Value);
    }

    [Fact]
    public void A_tool_uses_the_anonymous_volume_until_a_broker_has_moved_its_data()
    {
        DataVolume volume = WithOwnData(Anonymous, Kafka, "ext4");

        ConfigInputs? inputs = volume.KeepInPlace(volume.AddTo(Empty));

        Assert.NotNull(inputs);
        Assert.Equal(DataVolume.Own, DataVolume.SettingIn(inputs)?.Value);
    }

    private static DataVolume WithOwnData(string name, string added, string type)
    {
        string mounts = $"""
            1 0 98:0 /docker/volumes/{name}/_data {DataVolume.Own} rw master:1 - ext4 /dev/vda rw
            2 0 98:1 / {added} rw - {type} none rw
            """;
        return new DataVolume(Mount.Parse(mounts), "host", path => path == DataVolume.Own);
    }

    private static string? Select(string mountInfo, Func<string, bool> hasData) =>
        DataVolume.SettingIn(new DataVolume(Mount.Parse(mountInfo), "host", hasData).AddTo(Empty))?.Value;

    private static string MountInfo(params string[] mounts) => string.Concat(mounts.Prepend("/ rw").Select(mount => $"36 35 98:0 /source {mount} - ext4 /dev/vda rw\n"));
}
