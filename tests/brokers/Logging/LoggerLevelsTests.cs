using Compat.Brokers.Logging;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Logging;

public class LoggerLevelsTests
{
    [Fact]
    public void A_logger_has_the_level_of_its_nearest_ancestor()
    {
        LoggerLevels levels = new(LogLevel.Warning);
        Assert.True(levels.TrySet("Compat.Brokers", "DEBUG"));
        Assert.True(levels.IsEnabled("Compat.Brokers.Transport.Connection", LogLevel.Debug));
        Assert.False(levels.IsEnabled("Compat.Brokers.Transport.Connection", LogLevel.Trace));
        Assert.False(levels.IsEnabled("Compat.Log.PartitionLog", LogLevel.Information));
    }

    [Fact]
    public void A_change_takes_effect_on_a_logger_that_already_asked()
    {
        LoggerLevels levels = new(LogLevel.Warning);
        Assert.False(levels.IsEnabled("Compat.Log", LogLevel.Information));
        levels.TrySet("Compat.Log", "INFO");
        Assert.True(levels.IsEnabled("Compat.Log", LogLevel.Information));
        levels.Unset("Compat.Log");
        Assert.False(levels.IsEnabled("Compat.Log", LogLevel.Information));
        levels.TrySet(LoggerLevels.Root, "TRACE");
        Assert.True(levels.IsEnabled("Compat.Log", LogLevel.Trace));
    }

    [Fact]
    public void The_root_s_level_cannot_be_unset()
    {
        LoggerLevels levels = new(LogLevel.Error);
        levels.Unset(LoggerLevels.Root);
        Assert.Contains(KeyValuePair.Create("root", "ERROR"), levels.All());
    }

    [Fact]
    public void All_known_loggers_are_listed_with_their_levels()
    {
        LoggerLevels levels = new(LogLevel.Information);
        levels.Register("Compat.B");
        levels.TrySet("Compat.A", "FATAL");
        Assert.Equal(
            [KeyValuePair.Create("Compat.A", "FATAL"), KeyValuePair.Create("Compat.B", "INFO"), KeyValuePair.Create("root", "INFO")],
            levels.All().Where(logger => !KafkaLoggers.Names.Contains(logger.Key)));
        Assert.True(levels.Exists("Compat.B"));
        Assert.False(levels.Exists("Compat.C"));
    }

    [Theory]
    [InlineData("kafka")]
    [InlineData("kafka.server")]
    [InlineData("kafka.server.KafkaApis")]
    [InlineData("kafka.request.logger")]
    [InlineData("org.apache.kafka")]
    public void A_logger_of_Kafka_is_listed_and_sets_the_level_of_its_counterpart(string name)
    {
        string counterpart = typeof(Compat.Brokers.Transport.ConnectionServer).FullName!;
        LoggerLevels levels = new(LogLevel.Information);
        Assert.True(levels.Exists(name));
        Assert.Contains(KeyValuePair.Create(name, "INFO"), levels.All());

        levels.TrySet(name, "DEBUG");
        Assert.True(levels.IsEnabled(counterpart, LogLevel.Debug));
        Assert.False(levels.IsEnabled("Compat.Other", LogLevel.Debug));
        levels.Unset(name);
        Assert.False(levels.IsEnabled(counterpart, LogLevel.Debug));
    }

    [Theory]
    [InlineData("debug")]
    [InlineData("OFF")]
    [InlineData("")]
    public void Only_Kafkas_names_of_levels_are_taken(string level) => Assert.False(new LoggerLevels(LogLevel.Information).TrySet("Compat.A", level));
}
