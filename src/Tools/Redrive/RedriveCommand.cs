using System.Globalization;
using Compat.Client.Cluster;
using Compat.Operations.Redrive;
using Compat.Platform.Network;

namespace Compat.Tools.Redrive;

/// <summary><c>compat redrive</c>: sends the dead letters of share groups back to where they came from, as a client of any cluster.</summary>
public static class RedriveCommand
{
    /// <summary>True if every chosen dead letter was sent, or could be. The report goes to <paramref name="output"/>.</summary>
    /// <exception cref="RedriveException">The cluster cannot be reached or refuses. What was committed stays, and another run continues.</exception>
    /// <exception cref="FormatException">The client settings cannot be used.</exception>
    public static async Task<bool> RunAsync(RedriveOptions options, string version, TextWriter output, TimeProvider time)
    {
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        return await RunAsync(options, version, output, dialer, time);
    }

    internal static async Task<bool> RunAsync(RedriveOptions options, string version, TextWriter output, IChannelDialer dialer, TimeProvider time)
    {
        output = TextWriter.Synchronized(output);
        var clientOptions = new ClientOptions
        {
            BootstrapServers = options.BootstrapServers,
            ClientId = "compat-redrive",
            Timeout = options.Timeout,
            FallsBackToBootstrap = true,
            OnWarning = output.WriteLine,
        };

        // Every record names its partition, so nothing is random.
        await using var client = KafkaClient.Create(new ClientSettings(options.ClientSettings), clientOptions, dialer, version, time, new Random(0));
        try
        {
            await client.ConnectAsync();
            RedriveResult result = await RedriveRun.RunAsync(client, options with { OnListed = List });
            await output.WriteLineAsync(options.IsDryRun
                ? string.Create(CultureInfo.InvariantCulture, $"{result.Count} dead letters of {options.Topic} would be sent back")
                : string.Create(CultureInfo.InvariantCulture, $"sent back {result.Count} dead letters of {options.Topic}"));
            foreach ((string reason, int count) in result.Left)
            {
                await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"left {count}: {reason}"));
            }

            return result.Left.Count == 0;
        }
        catch (KafkaException e)
        {
            throw new RedriveException(e.Message);
        }

        void List(DeadLetter letter, string? problem) => output.WriteLine(letter.Describe(options.Topic) + (problem is null ? "" : $" Cannot be sent: {problem}."));
    }
}
