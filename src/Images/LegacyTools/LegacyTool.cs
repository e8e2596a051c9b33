using Compat.Brokers.Logging;
using Compat.Images.Commands;
using Compat.Images.ZooKeeper;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Platform.Network;

namespace Compat.Images.LegacyTools;

/// <summary>
/// Runs a tool with options that Kafka 4 has removed, such as <c>--zookeeper</c>. The image replaces older images too, whose health checks and
/// scripts use them. Elsewhere the tools refuse them, as Kafka's do.
/// </summary>
/// <param name="dialer">Connects to ZooKeeper and probes brokers.</param>
/// <param name="time">The clock.</param>
/// <param name="output">The tool's standard output.</param>
/// <param name="error">The tool's standard error.</param>
public sealed class LegacyTool(IChannelDialer dialer, TimeProvider time, TextWriter output, TextWriter error)
{
    private const int SessionTimeoutMs = 30_000;
    private const string Advice = "Use --bootstrap-server with a broker's address";

    /// <summary>How long a call waits for ZooKeeper and a broker. It is the tools' default.api.timeout.ms.</summary>
    internal TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether a call is in the default image and has such an option. A call for the help must not reach ZooKeeper.</summary>
    public static bool Applies(string[] arguments, Func<string, string?> variable) =>
        variable("COMPAT_IMAGE") is { Length: > 0 } && !StartCommand.HasHelp(arguments)
        && !new LegacyArguments(arguments).Split()[0].SequenceEqual(arguments);

    /// <summary>Runs the call and returns its exit code.</summary>
    /// <param name="tool">The tool's name without <c>kafka-</c>.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="run">Runs the tool with current options.</param>
    /// <param name="interrupted">Ends the wait.</param>
    public async Task<int> RunAsync(string tool, string[] arguments, Func<string[], Task<int>> run, CancellationToken interrupted)
    {
        var legacy = new LegacyArguments(arguments);
        string? broker = null;
        try
        {
            if (legacy.ZooKeeper is { } connect && legacy.ValuesOf("bootstrap-server").Count == 0)
            {
                ScramChange? user = tool == "configs" ? ScramChange.Parse(legacy) : null;
                ConnectString address = ConnectString.Parse(connect) ?? throw new FormatException("--zookeeper needs host:port,host:port/chroot");
                await using var client = new ZooKeeperClient(address, SessionTimeoutMs, dialer, time);
                if ((broker = await FindBrokerAsync(new Registry(client), user, interrupted)) is null)
                {
                    await output.WriteLineAsync($"Completed updating config for entity: user-principal '{LogText.Escape(user!.Name)}'.");
                    return 0;
                }
            }
        }
        catch (Exception e) when (e is FormatException or InvalidDataException or OperationCanceledException)
        {
            await error.WriteLineAsync($"kafka-{tool}: {LogText.Escape(e.Message)}");
            return 1;
        }

        foreach (string[] call in legacy.Split())
        {
            if (await run(broker is null ? call : [.. call, "--bootstrap-server", broker]) is not 0 and var failure)
            {
                return failure;
            }
        }

        return 0;
    }

    /// <summary>The address of a broker; null if the user is stored in ZooKeeper instead.</summary>
    /// <exception cref="InvalidDataException">Neither is possible.</exception>
    private async Task<string?> FindBrokerAsync(Registry registry, ScramChange? user, CancellationToken interrupted)
    {
        long start = time.GetTimestamp();
        bool hasWritten = false;
        while (true)
        {
            string problem;
            try
            {
                await registry.Client.ConnectAsync(interrupted);
                List<Address>? endpoints = await registry.ReadPlaintextEndpointsAsync();
                if (await FirstReachableAsync(endpoints ?? [], interrupted) is { } broker)
                {
                    return broker;
                }

                ClusterView view = await registry.ReadAsync();
                if (user is not null && view.Roster is null)
                {
                    // The founder writes the roster before it reads the users. If there is a roster now, it may have missed this one.
                    hasWritten = true;
                    if (await user.TryStoreAsync(registry.Client) && (await registry.ReadAsync()).Roster is null)
                    {
                        return null;
                    }
                }
                else if (user is not null && !hasWritten && await user.IsStoredAsync(registry.Client))
                {
                    // A container that restarts repeats the command that created the user.
                    return null;
                }
                else if (user is not null && view.Running.Count == 0)
                {
                    throw new InvalidDataException($"the cluster exists already, and only a new one reads users from ZooKeeper. Start a broker. {Advice}");
                }

                problem = endpoints switch
                {
                    null => "no broker is registered in ZooKeeper",
                    [] => throw new InvalidDataException($"--zookeeper needs a broker with a PLAINTEXT listener. {Advice}, and --command-config with a login"),
                    _ => $"no broker is reachable at {string.Join(", ", endpoints.Take(3))}",
                };
            }
            catch (ZooKeeperException e)
            {
                problem = $"ZooKeeper is not available ({e.Message})";
            }

            if (time.GetElapsedTime(start) >= Timeout)
            {
                throw new InvalidDataException($"{problem}. {Advice}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), time, interrupted);
        }
    }

    private async Task<string?> FirstReachableAsync(List<Address> endpoints, CancellationToken interrupted)
    {
        const int MostProbes = 10;

        // An address on the loopback interface is meant for the host, and leads elsewhere in a container.
        foreach (Address endpoint in endpoints.Where(each => !IsLoopback(each)).Take(MostProbes).Concat(endpoints.Where(IsLoopback).Take(MostProbes)))
        {
            if (await endpoint.ProbeAsync(dialer, time, interrupted) is null)
            {
                return endpoint.ToString();
            }
        }

        return null;

        static bool IsLoopback(Address address) => address.Host is "localhost" or "127.0.0.1" or "::1";
    }
}
