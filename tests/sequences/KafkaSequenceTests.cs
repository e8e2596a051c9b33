using Compat.Clients.Tests.Broker;

namespace Compat.Sequences.Tests;

public class KafkaSequenceTests(ITestOutputHelper output)
{
    private const int RecordedSteps = 24_908;

    [Fact]
    [Trait("RepeatedOn", "NativeBinary")]
    public Task The_broker_answers_every_step_as_Kafka_did() => ReplayAllAsync(BrokerBinary.FromBuild);

    [Fact]
    [Trait("Needs", "NativeBinary")]
    public Task The_native_binary_answers_every_step_as_Kafka_did() => ReplayAllAsync(BrokerBinary.Native);

    private async Task ReplayAllAsync(string binary)
    {
        SystemFeatures.RequireSignals();

        SequenceReplay replay = await SequenceReplay.RunAsync(BrokerProgram.ForCompat(BrokerBinary.Require(binary)), SequenceFiles.Read(SequenceFiles.KafkaFolder));

        Assert.True(replay.HasPassed, $"{replay.Report()}\nRepeat one: dotnet run -c Release --project tests/sequences -- replay FAMILY --seeds SEED");
        Assert.Equal(RecordedSteps, replay.ComparedSteps);
        output.WriteLine(replay.Report());

        // The output of a passing test is hidden, but the gate shows the sequences that needed a second attempt.
        if (Environment.GetEnvironmentVariable("COMPAT_SEQUENCES_LOG") is { Length: > 0 } log)
        {
            File.AppendAllText(log, $"{replay.Report()}\n");
        }
    }
}
