namespace Compat.Brokers.Tests.Configuration;

/// <summary>The names of Apache Kafka 4.4's public settings. Any other setting is Compat's own, so a new one needs no entry.</summary>
internal static class KafkaSettings
{
    private static readonly ILookup<string, string> NamesByKind =
        File.ReadLines(Path.Combine(Paths.SourceFolder(), "KafkaSettings.txt")).Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[1]);

    public static HashSet<string> Of(string kind) => [.. NamesByKind[kind]];
}
