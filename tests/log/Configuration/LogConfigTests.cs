using Compat.Log.Configuration;
using Compat.Text.Settings;
using Compat.Wire.Records;

namespace Compat.Log.Tests.Configuration;

public class LogConfigTests
{
    [Fact]
    public void A_topic_that_sets_nothing_has_Kafkas_defaults()
    {
        LogConfig config = LogConfig.Default;
        Assert.Equal(1024 * 1024 * 1024, config.SegmentBytes);
        Assert.Equal(TimeSpan.FromDays(7), TimeSpan.FromMilliseconds(config.SegmentMs));
        Assert.Equal(TimeSpan.FromDays(7), TimeSpan.FromMilliseconds(config.RetentionMs));
        Assert.Equal(-1, config.RetentionBytes);
        Assert.Equal(1048588, config.MaxMessageBytes);
        Assert.True(config.CleanupDelete);
        Assert.False(config.CleanupCompact);
        Assert.Null(config.CompressionType);
        Assert.Equal(TimestampType.CreateTime, config.MessageTimestampType);
        Assert.Equal(long.MaxValue, config.FlushMessages);
    }

    [Fact]
    public void Both_cleanup_policies_or_neither_may_be_in_force()
    {
        LogConfig both = new(SettingReader.Of(new Dictionary<string, string> { ["cleanup.policy"] = "compact,delete" }));
        Assert.True(both.CleanupCompact && both.CleanupDelete);
        LogConfig neither = new(SettingReader.Of(new Dictionary<string, string> { ["cleanup.policy"] = "" }));
        Assert.False(neither.CleanupCompact || neither.CleanupDelete);
    }

    [Fact]
    public void The_segment_age_of_a_compacted_topic_is_bounded_by_its_compaction_lag()
    {
        LogConfig config = new(SettingReader.Of(new Dictionary<string, string> { ["cleanup.policy"] = "compact", ["max.compaction.lag.ms"] = "60" }));
        Assert.Equal(60, config.MaxSegmentMs);
        Assert.Equal(config.SegmentMs, LogConfig.Default.MaxSegmentMs);
    }

    [Fact]
    public void The_compression_level_is_that_of_the_codec_in_force()
    {
        LogConfig config = new(SettingReader.Of(new Dictionary<string, string> { ["compression.type"] = "zstd", ["compression.zstd.level"] = "19" }));
        Assert.Equal(CompressionType.Zstd, config.CompressionType);
        Assert.Equal(19, config.CompressionLevel);
        Assert.Equal(-1, LogConfig.Default.CompressionLevel);
    }

    [Fact]
    public void Tests_may_have_segments_smaller_than_users_may()
    {
        LogConfig config = new(SettingReader.Of(new Dictionary<string, string> { ["internal.segment.bytes"] = "512" }));
        Assert.Equal(512, config.SegmentBytes);
    }

    [Fact]
    public void A_bad_value_is_refused_by_name() =>
        Assert.Equal("retention.ms", Assert.Throws<ConfigException>(() => new LogConfig(SettingReader.Of(new Dictionary<string, string> { ["retention.ms"] = "-2" }))).Name);
}
