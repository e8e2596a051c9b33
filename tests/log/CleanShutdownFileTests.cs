using Compat.Log.Checkpoints;
using Compat.Platform.Files;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

public class CleanShutdownFileTests
{
    [Theory]
    [InlineData("""{"version":0,"brokerEpoch":42}""", 42L)]
    [InlineData("""{"version":0,"brokerEpoch":null}""", null)]
    [InlineData("""{"version":0,"brokerEpoch":"42"}""", null)]
    [InlineData("", null)]
    public void The_broker_epoch_is_unknown_unless_it_is_a_number(string content, long? expected)
    {
        const string MarkerPath = "/data/" + CleanShutdownFile.FileName;
        MemoryStorage storage = new(new FakeTimeProvider());
        storage.CreateDirectory("/data");
        storage.ReplaceAllText(MarkerPath, content, flush: false);

        Assert.Equal(expected, CleanShutdownFile.ReadBrokerEpoch(storage, MarkerPath));
    }
}
