using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Consuming;

/// <summary>What all consuming tools do before and after they read.</summary>
internal static class ConsumerSetup
{
    public static Task<KafkaClient> ConnectConsumerAsync(this ToolRun run, Dictionary<string, string> properties) => run.ConnectAsync(properties, "Failed to construct kafka consumer");

    public static ConsumerOptions OptionsOf(ToolRun run, Dictionary<string, string> properties)
    {
        if (properties.GetValueOrDefault("isolation.level")?.Trim() is not (null or "read_committed" or "read_uncommitted") and var level)
        {
            throw new FormatException($"Invalid value {level} for configuration isolation.level: String must be one of: read_committed, read_uncommitted");
        }

        return new ConsumerOptions(new ClientSettings(properties), run.Warn);
    }

    /// <summary>Refuses the settings that belong to the group in a share group.</summary>
    public static ConsumerOptions ShareOptionsOf(ToolRun run, Dictionary<string, string> properties)
    {
        string[] unsupported =
        [
            "auto.offset.reset", "enable.auto.commit", "group.instance.id", "isolation.level", "partition.assignment.strategy", "interceptor.classes", "session.timeout.ms",
            "heartbeat.interval.ms", "group.protocol", "group.remote.assignor",
        ];
        return Array.FindAll(unsupported, properties.ContainsKey) is [_, ..] found
            ? throw new FormatException($"{string.Join(", ", found)} cannot be set when using a share group.")
            : OptionsOf(run, properties);
    }

    public static void RequireOneOf(this ParsedArguments arguments, string first, string second)
    {
        if (arguments.Count(first, second) != 1)
        {
            throw new UsageException($"Exactly one of the following arguments is required: [{first}], [{second}]");
        }
    }

    /// <summary>The subscription of <c>--topic</c> or <c>--include</c>.</summary>
    public static Subscription SubscriptionOf(ParsedArguments arguments)
    {
        if (arguments.Text("topic") is { } topic)
        {
            return new Subscription(topic);
        }

        string pattern = arguments.Text("include")!;
        string problem = pattern is ['*' or '+' or '?', ..] ? $"Dangling meta character '{pattern[0]}' near index 0" : "Invalid regular expression";
        return new Subscription(JavaText.WholeMatch(pattern) ?? throw new ToolException($"{problem}\n{pattern}", "java.util.regex.PatternSyntaxException"));
    }

    /// <summary>How long a consumer may take to commit and leave.</summary>
    public static TimeSpan CloseLimit(this ToolRun run) => TimeSpan.FromSeconds(run.Interrupted.IsCancellationRequested ? 2 : 30);

    /// <summary>Reads with a time limit; null if it passes. Ctrl+C cancels the call.</summary>
    public static async Task<T?> ReadWithinAsync<T>(this ToolRun run, long? limitMs, ConsumerOptions options, Func<CancellationToken, Task<T>> read)
        where T : class
    {
        using var timeout = new CancellationTokenSource(limitMs is >= 0 and < int.MaxValue ? TimeSpan.FromMilliseconds(limitMs.Value) : Timeout.InfiniteTimeSpan, run.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, run.Interrupted);
        try
        {
            return await read(either.Token);
        }
        catch (OperationCanceledException) when (!run.Interrupted.IsCancellationRequested)
        {
            return null;
        }
        catch (KafkaException e) when (MessageOf(e, options) is { } message)
        {
            throw ToolException.Of(e.Error, message);
        }
    }

    private static string? MessageOf(KafkaException error, ConsumerOptions options) => (error.Error, error.Partition?.Topic) switch
    {
        (ErrorCode.GroupAuthorizationFailed, _) => $"Not authorized to access group: {options.GroupId}",
        (ErrorCode.TopicAuthorizationFailed, { } topic) => $"Not authorized to access topics: [{topic}]",
        (ErrorCode.InvalidTopicException, { } topic) => $"Invalid topics: [{topic}]",
        _ => null,
    };
}
