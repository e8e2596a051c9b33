using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Prometheus on a free port with a copy of samples/monitoring. Only the targets and the waiting times differ.</summary>
internal sealed partial class SamplePrometheus : IDisposable
{
    private const string SampleTargets = "localhost:9404, localhost:9405, localhost:9406";

    private static readonly string Sample = Path.Combine(Paths.Repository, "samples", "monitoring");

    // A scrape times out after its interval, so a busy machine may need many attempts.
    private static readonly TimeSpan Limit = 4 * Eventually.Patience;

    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new();
    private readonly ChildProcess _process;
    private string? _address;

    public SamplePrometheus(string[] targets)
    {
        Assert.Contains(SampleTargets, File.ReadAllText(Path.Combine(Sample, "prometheus.yml")), StringComparison.Ordinal);
        foreach (string file in Directory.GetFiles(Sample, "*.yml"))
        {
            string text = File.ReadAllText(file).Replace(SampleTargets, string.Join(", ", targets), StringComparison.Ordinal);
            text = SetDuration(text, "scrape_interval", "1s");
            text = SetDuration(text, "evaluation_interval", "250ms");
            text = SetDuration(text, "for", "0s");
            File.WriteAllText(Path.Combine(_directory.Path, Path.GetFileName(file)), text);
        }

        string[] arguments = [$"--config.file={_directory.Path}/prometheus.yml", $"--storage.tsdb.path={_directory.Path}/data", "--web.listen-address=127.0.0.1:0"];
        _process = ChildProcess.Start("prometheus", arguments).Watch();
    }

    /// <summary>The names of the sample's alerts.</summary>
    public static IEnumerable<string> Alerts => AlertName().Matches(File.ReadAllText(Path.Combine(Sample, "alerts.yml"))).Select(match => match.Value);

    /// <summary>Waits until a query returns exactly one series, with this value.</summary>
    public Task ExpectAsync(string query, int value)
    {
        string[] values = [];
        return Eventually.True(
            async () =>
            {
                values = await QueryAsync(query);
                return values is [var only] && only == value.ToString(CultureInfo.InvariantCulture);
            },
            () => Task.FromResult($"{query} = {value}, not [{string.Join(", ", values)}]; {_process.Evidence}"),
            Limit,
            TimeSpan.FromMilliseconds(100));
    }

    public void Dispose()
    {
        _process.Dispose();
        _http.Dispose();
        _directory.Dispose();
    }

    private static string SetDuration(string yaml, string key, string duration) => Regex.Replace(yaml, $@"(?<= {key}: )\w+", duration);

    /// <summary>Returns no values until Prometheus is ready.</summary>
    private async Task<string[]> QueryAsync(string query)
    {
        _address ??= FindAddress(_process.ErrorText);
        if (_address is null)
        {
            return [];
        }

        using JsonDocument response = JsonDocument.Parse(await _http.GetStringAsync($"http://{_address}/api/v1/query?query={Uri.EscapeDataString(query)}"));
        return [.. response.RootElement.GetProperty("data").GetProperty("result").EnumerateArray().Select(series => series.GetProperty("value")[1].GetString()!)];
    }

    private static string? FindAddress(string log) =>
        log.Contains("Server is ready", StringComparison.Ordinal) && ListeningAddress().Match(log) is { Success: true } match ? match.Value : null;

    [GeneratedRegex(@"(?<=address=)127\.0\.0\.1:[1-9]\d*")]
    private static partial Regex ListeningAddress();

    [GeneratedRegex(@"(?<=- alert: )\w+")]
    private static partial Regex AlertName();
}
