using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Platform;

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
        var clientOptions = new ClientOptions { BootstrapServers = options.BootstrapServers, ClientId = "compat-redrive", Timeout = options.Timeout };

        // Every record names its partition, so nothing is random.
        await using var client = KafkaClient.Create(new ClientSettings(options.ClientSettings), clientOptions, dialer, version, time, new Random(0));

        // The run limits the size of a transaction itself, and its commit sends the batches.
        await using var producer = new Producer(client, new ProducerOptions
        {
            TransactionalId = $"compat-redrive-{options.Topic}",
            TransactionTimeout = TimeSpan.FromSeconds(30),
            DeliveryTimeout = options.Timeout,
            Linger = options.Timeout,
            BufferBytes = int.MaxValue,
            CreatesTopics = false,
        });
        try
        {
            await client.ConnectAsync();
            return await new RedriveRun(client, producer, options, output).RunAsync();
        }
        catch (KafkaException e)
        {
            throw new RedriveException(RedriveRun.IsFenced(e.Error)
                ? "another process sends the same dead letters back, or a transaction took too long; what was committed stays, the rest is left for the next run"
                : e.Message);
        }
    }
}
