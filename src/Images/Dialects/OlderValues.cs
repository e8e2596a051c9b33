using System.Globalization;

namespace Compat.Images.Dialects;

/// <summary>Values that Kafka 3 accepted and Kafka 4 or this broker refuses. The default image replaces those versions too, so it adapts them.</summary>
internal static class OlderValues
{
    private const int LeastSegmentBytes = 1024 * 1024;

    public static void Apply(Translation translation)
    {
        if (!translation.IsDefaultImage)
        {
            return;
        }

        const string Voters = "controller.quorum.voters";
        if (translation.ValueOf(Voters) is { } voters && voters.Contains("@:", StringComparison.Ordinal))
        {
            translation.Replace(Voters, voters.Replace("@:", "@localhost:", StringComparison.Ordinal), "");
        }

        const string Segment = "log.segment.bytes";
        if (int.TryParse(translation.ValueOf(Segment), CultureInfo.InvariantCulture, out int bytes) && bytes is >= 14 and < LeastSegmentBytes)
        {
            translation.Replace(Segment, $"{LeastSegmentBytes}", "");
            translation.Warnings.Add($"{Segment} is raised from {bytes} to {LeastSegmentBytes}, the minimum since Kafka 4. To roll segments sooner, set log.roll.ms");
        }

        // Files copy the providers from their Kafka Connect service. With a placeholder to resolve, the broker still refuses them.
        const string Providers = "config.providers";
        if (translation.ValueOf(Providers) is not null && !translation.All.Any(setting => setting.Value.Contains("${", StringComparison.Ordinal)))
        {
            translation.Remove(Providers);
            translation.Notes.Add($"{Providers} is ignored: no setting has a placeholder");
        }
    }
}
