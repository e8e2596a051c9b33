using System.Globalization;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Hostile;

/// <summary>
/// Requests with bytes changed, cut off, repeated and added, as many as the budget allows. COMPAT_FUZZ_FRAMES is the budget.
/// </summary>
[Trait("Needs", "Time")]
public class FuzzTests
{
    private const int DefaultFrames = 20_000;
    private const int DefaultSeed = 2026;
    private const int FramesBetweenChecks = 250;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static int Frames => Setting("COMPAT_FUZZ_FRAMES", DefaultFrames);

    [Fact]
    public Task Mutated_frames_break_nothing_hang_nothing_and_leave_nothing_behind() =>
        TestSeeds.RunAsync(quick: 1, all: 1, FuzzAsync, first: DefaultSeed);

    private static async Task FuzzAsync(int seed)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        var random = new Random(seed);
        var mutator = new FrameMutator(random, [.. broker.Handlers.All.Select(handler => (handler.Key, handler.MinVersion, handler.MaxVersion))]);
        for (int sent = 0; sent < Frames;)
        {
            for (int i = 0; i < FramesBetweenChecks; i++, sent++)
            {
                await SendAsync(broker, mutator.Next(), random);
            }

            await AssertHealthyAsync(broker, sent);
        }
    }

    private static async Task SendAsync(MemoryBroker broker, byte[] frame, Random random)
    {
        TestClient client = await broker.ConnectAsync();
        int cut = random.Next(8) == 0 ? random.Next(frame.Length) : frame.Length;
        await client.SendAsync(frame[..cut]);
        if (random.Next(2) == 0)
        {
            // What is sent is read to its end before the client is gone.
            client.Channel.FinishSending();
            while (await client.ReadFrameAsync() is not null)
            {
            }
        }

        client.Dispose();
    }

    private static async Task AssertHealthyAsync(MemoryBroker broker, int sent)
    {
        string progress = $"with COMPAT_FUZZ_FRAMES={sent}";
        Exception? failure = await Xunit.Record.ExceptionAsync(async () =>
        {
            await broker.DrainAsync();
            using TestClient client = await broker.ConnectAsync();
            await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0).WaitAsync(Patience);

            // They hear of it when the connection has ended.
            await Eventually.True(() => broker.Parts.Requests.Deadlines.Count == 0, "requests wait whose clients are gone");
        });
        Assert.True(failure is null, $"the broker is stuck {progress}: {failure?.Message}");
        Assert.True(!broker.Parts.Fatal.IsCompleted, $"the broker has ended {progress}");
        (LogLevel Level, string Text)[] errors = [.. broker.Loggers.Lines.Where(line => line.Level >= LogLevel.Error)];
        Assert.True(errors.Length == 0, $"{progress}: {errors.FirstOrDefault().Text}");
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
