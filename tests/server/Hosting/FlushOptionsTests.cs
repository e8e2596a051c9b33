using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Processes;
using Compat.Server.Commands;

namespace Compat.Server.Tests.Hosting;

/// <summary>Which of the default, the settings and the options decides about flushes.</summary>
public class FlushOptionsTests
{
    private const long Never = long.MaxValue;

    [Theory]
    [InlineData("", "", 1, false)]
    [InlineData("--brokers 3", "", 1, false)]
    [InlineData("", "log.flush.interval.ms=1000", 1, false)]
    [InlineData("", "log.flush.interval.messages=9223372036854775807", Never, true)]
    [InlineData("--no-flush", "log.flush.interval.messages=1", Never, true)]
    [InlineData("--no-flush --brokers 3", "", Never, true)]
    [InlineData("--durable", "log.flush.interval.messages=500", 1, true)]
    [InlineData("--ephemeral", "", Never, false)]
    [InlineData("--ephemeral --brokers 3", "", Never, false)]
    [InlineData("--ephemeral", "log.flush.interval.messages=1", 1, true)]
    public void A_broker_flushes_each_record_unless_the_user_chooses_otherwise(string arguments, string file, long expected, bool isChosen)
    {
        CommandLine line = CommandLine.Parse(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), TextWriter.Null)!;
        var inputs = new ConfigInputs { Host = new HostProfile(IsContainer: false, "/no/such/data"), File = PropertiesText.Parse(file, "server.properties") };

        IReadOnlyList<BrokerConfig> configs = BrokerProcess.LoadConfigs(line, inputs, temporary: null, secure: null);

        Assert.All(configs, config => Assert.Equal((expected, isChosen), (config.Topics.Log.FlushMessages, config.IsSet(BrokerDefaults.FlushSetting))));
    }
}
