using System.Globalization;
using System.Text;
using System.Text.Json;
using Compat.Platform.Files;

namespace Compat.Log.Checkpoints;

/// <summary>
/// The file <c>.kafka_cleanshutdown</c> marks a directory whose logs were all closed cleanly, and holds the broker epoch (KIP-966). Startup
/// deletes it, so that a crash during startup does not look like a clean shutdown.
/// </summary>
internal static class CleanShutdownFile
{
    public const string FileName = ".kafka_cleanshutdown";

    /// <summary>Writes the file in place. A power failure may keep it without its epoch, which is still true of the logs.</summary>
    public static void Write(LogContext context, string directory, long brokerEpoch, bool flush)
    {
        string path = Path.Combine(directory, FileName);
        string text = string.Create(CultureInfo.InvariantCulture, $$"""{"version":0,"brokerEpoch":{{brokerEpoch}}}""");
        context.Storage.WriteAllBytes(path, Encoding.UTF8.GetBytes(text), flush: false);
        if (flush)
        {
            context.Flushes.RunTogether(directory, [() => context.Storage.FlushFile(path), () => context.Storage.FlushDirectory(directory)]);
        }
    }

    /// <summary>The broker epoch in the file, or null if it has none.</summary>
    public static long? ReadBrokerEpoch(IStorage storage, string path)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(storage.ReadAllBytes(path) ?? []);
            return document.RootElement.ValueKind == JsonValueKind.Object
                && document.RootElement.TryGetProperty("brokerEpoch", out JsonElement epoch)
                && epoch.ValueKind == JsonValueKind.Number && epoch.TryGetInt64(out long value)
                    ? value
                    : null;
        }
        catch (JsonException)
        {
            // Before KIP-966 the file was empty.
            return null;
        }
    }
}
