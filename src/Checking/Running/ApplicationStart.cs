using System.Text.RegularExpressions;
using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Running;

/// <summary>Starts the application, waits until it reads its input, and explains why it does not.</summary>
internal sealed partial class ApplicationStart(Stage stage, Baseline? baseline, Action<string> status)
{
    private const string SlowAdvice = "If it only starts slowly, set --start-timeout.";

    public static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan EvidentAfter = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    private ClientFacts Client => stage.Client;

    private string RequestAdvice => $"If its inputs are requests, {RunDiagnosis.RequestOptions(stage.Options)}.";

    private bool IsConnected => stage.Traffic.Requests > 0;

    private bool HasConsumer => stage.Traffic.Profile.UsesGroup || Client.Reads.Count > 0;

    private bool ReadsOtherTopics => HasConsumer && Client.Names.Count > 0 && !Client.Names.Contains(stage.Topic);

    public async Task RunAsync()
    {
        stage.Application.Start();
        TimeSpan limit = stage.Options.StartTimeout ?? Durations.Longest(DefaultLimit, 3 * (baseline?.StartTime ?? TimeSpan.Zero));
        TimeSpan start = stage.Timeline.Now;
        TimeSpan lastPlausible = start;
        bool hasHinted = false;
        while (!stage.IsReading)
        {
            stage.Traffic.ThrowIfFailed();
            if (stage.Application.HasExited)
            {
                int exitCode = await stage.Application.RemoveExitedAsync();
                string advice = exitCode == 0 ? " The command must run in the foreground until it is stopped." : "";
                throw new CheckException($"The application exited with {exitCode} before it read {stage.Topic}.{advice}");
            }

            TimeSpan now = stage.Timeline.Now;
            if (stage.Options.HasRequests || !LooksWrong())
            {
                lastPlausible = now;
            }

            if (now - start > limit || now - lastPlausible > EvidentAfter)
            {
                string waited = Wording.Seconds(now - start);
                string reason = stage.Options.Post is { } url ? $"Nothing listened at {url.Authority} within {waited}." : Explain(waited);
                throw new CheckException($"{reason} {SlowAdvice}");
            }

            if (!hasHinted && now - start > EvidentAfter && MayNeedRequests())
            {
                // This does not end the wait, because a consumer may open a port long before it subscribes.
                stage.Hint?.Invoke($"The application has no consumer yet, and gets {Wording.Seconds(limit)} to start one. "
                    + $"Only if it never reads a topic, {RunDiagnosis.RequestOptions(stage.Options)}.");
                hasHinted = true;
            }

            string awaited = IsConnected ? $"a fetch from {stage.Topic}" : "a connection to KAFKA_BOOTSTRAP_SERVERS";
            status($"waiting up to {Wording.Seconds(limit)} for {stage.Options.Post?.Authority ?? awaited}");
            await stage.DelayAsync(Poll);
        }
    }

    private bool LooksWrong()
    {
        if (baseline is not null || stage.Options.StartTimeout is not null)
        {
            return false;
        }

        return IsConnected
            ? ReadsOtherTopics || stage.Traffic.CloseReason is not null
            : FailedConnection().IsMatch(stage.Application.Log.ToString());
    }

    private bool MayNeedRequests() =>
        !stage.Options.HasRequests && !Client.Names.Contains(stage.Topic) && (IsConnected ? !HasConsumer : OnlyServesHttp());

    private bool OnlyServesHttp()
    {
        string log = stage.Application.Log.ToString();
        return !HasConsumer && Listening().IsMatch(log) && !FailedConnection().IsMatch(log);
    }

    private string Explain(string waited)
    {
        if (OnlyServesHttp())
        {
            return $"The application opened a port, but read no topic within {waited}. {RequestAdvice} "
                + "The broker's address is in KAFKA_BOOTSTRAP_SERVERS; --env \"NAME={bootstrap}\" sets another variable.";
        }

        if (!IsConnected)
        {
            return $"The application did not connect within {waited}. The broker's address is in KAFKA_BOOTSTRAP_SERVERS, and clients need "
                + $"{stage.Options.ClientRequirements}. "
                + "For another variable, use --env \"NAME={bootstrap}\". For a fixed address, use --port. "
                + RequestAdvice;
        }

        if (stage.Traffic.CloseReason is { } reason)
        {
            return $"The application did not read {stage.Topic} within {waited}. The broker closed its connection, because {reason}.";
        }

        if (stage.Traffic.Fetches.Partitions is > 0 and var partitions)
        {
            return $"The application read only {partitions} of the {stage.Kafka.PartitionsOf(stage.Topic)} partitions of {stage.Topic} "
                + $"within {waited}. With --from, you can declare the topic with fewer partitions.";
        }

        return $"The application did not read {stage.Topic} within {waited}. It asked for {Wording.List(Client.Names)}. "
            + "The input topic is the name of the --input file, or the member \"topic\" of its records. --from creates other topics. "
            + RequestAdvice;
    }

    [GeneratedRegex("connection refused|ECONNREFUSED|ENOTFOUND|failed to resolve|could not be established", RegexOptions.IgnoreCase)]
    private static partial Regex FailedConnection();

    [GeneratedRegex("listening (on|at) (port|http)|listening on: |started on port|running (on|at):? http", RegexOptions.IgnoreCase)]
    private static partial Regex Listening();
}
