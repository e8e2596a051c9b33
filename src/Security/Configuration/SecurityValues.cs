using System.Globalization;
using Compat.Platform;

namespace Compat.Security.Configuration;

/// <summary>Kafka's <c>ssl.*</c> and <c>sasl.*</c> settings by name, for one listener or one client.</summary>
/// <param name="find">Returns a setting's value or default, parsed or as text; null if it has neither.</param>
/// <param name="invalid">Creates the exception for a setting's name, value and problem.</param>
public sealed class SecurityValues(Func<string, object?> find, Func<string, string?, string, Exception> invalid)
{
    // A retry loop without a pause would never rest.
    private const long LeastPauseMs = 10;

    // The longest time that a timer accepts, about 49 days.
    private const long MaxTimerMs = uint.MaxValue - 1L;

    /// <summary>The settings of a client or the options of a login module. An invalid value causes a <see cref="FormatException"/> when it is read.</summary>
    public static SecurityValues OfClient(IReadOnlyDictionary<string, string> values) => new(
        name => values.GetValueOrDefault(name)?.Trim() ?? ClientDefault(name),
        (name, value, problem) => new FormatException($"Invalid value {value ?? "null"} for configuration {name}: {problem}"));

    /// <summary>The exception for a value that cannot be used.</summary>
    internal Exception Invalid(string name, string? value, string problem) => invalid(name, value, problem);

    /// <summary>A text; null if it is not set or empty.</summary>
    internal string? Text(string name) => find(name) is string { Length: > 0 } text ? text : null;

    internal string[] List(string name) => find(name) switch
    {
        string text => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        var parsed => (string[]?)parsed ?? [],
    };

    internal bool Flag(string name) => Read(name, Convert.ToBoolean, "it must be true or false");

    internal double Fraction(string name) => Read(name, Convert.ToDouble, "it must be a number");

    /// <summary>A whole number; 0 if it is not set.</summary>
    internal long Number(string name) => Read(name, Convert.ToInt64, "it must be a whole number");

    internal TimeSpan Seconds(string name) => TimeSpan.FromSeconds(Math.Clamp(Number(name), int.MinValue, int.MaxValue));

    /// <summary>A time in milliseconds that a timer accepts; null if it is not positive.</summary>
    internal TimeSpan? Period(string name) => Number(name) is > 0 and var ms ? TimeSpan.FromMilliseconds(Math.Min(ms, MaxTimerMs)) : null;

    /// <summary>The backoff of <c>{prefix}.ms</c> and <c>{prefix}.max.ms</c>.</summary>
    internal Backoff Backoff(string prefix) => Platform.Backoff.FromMilliseconds(
        Math.Clamp(Number($"{prefix}.ms"), LeastPauseMs, MaxTimerMs), Math.Clamp(Number($"{prefix}.max.ms"), LeastPauseMs, MaxTimerMs));

    /// <summary>A URL that is allowed; null if it is not set.</summary>
    internal Uri? Url(string name)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https" or "file") || url.UserInfo.Length > 0
            || !text.StartsWith($"{url.Scheme}:", StringComparison.OrdinalIgnoreCase))
        {
            throw Invalid(name, url?.UserInfo.Length > 0 ? "[hidden]" : text, "it must be a URL with http, https or file, and without a user");
        }

        Allowed(OAuthConfig.AllowedUrls, name, text);
        return url;
    }

    /// <summary>The path of a file that is allowed; null if it is not set.</summary>
    internal string? File(string name) => Text(name) is { } path ? Allowed(OAuthConfig.AllowedFiles, name, path) : null;

    /// <summary>The defaults that a client needs. They equal the broker's.</summary>
    internal static string? ClientDefault(string name) => name switch
    {
        "ssl.enabled.protocols" => "TLSv1.2,TLSv1.3",
        "ssl.keystore.type" or "ssl.truststore.type" => "JKS",
        "ssl.endpoint.identification.algorithm" => "https",
        "sasl.login.refresh.window.factor" => "0.8",
        "sasl.login.refresh.window.jitter" => "0.05",
        "sasl.login.refresh.min.period.seconds" or "sasl.oauthbearer.assertion.claim.nbf.seconds" => "60",
        "sasl.login.refresh.buffer.seconds" or "sasl.oauthbearer.assertion.claim.exp.seconds" => "300",
        "sasl.login.retry.backoff.ms" => "100",
        "sasl.login.retry.backoff.max.ms" => "10000",
        "sasl.oauthbearer.assertion.algorithm" => "RS256",
        _ => null,
    };

    private string Allowed(string list, string name, string value) =>
        List(list).Contains(value) ? value : throw Invalid(name, value, $"it has to be named in {list} too");

    private T Read<T>(string name, Func<object?, IFormatProvider, T> convert, string problem)
    {
        try
        {
            return convert(find(name), CultureInfo.InvariantCulture);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw Invalid(name, Text(name), problem);
        }
    }
}
