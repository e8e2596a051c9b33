using System.Text;
using System.Text.RegularExpressions;
using Compat.Checking.Setup;
using Compat.Platform.Processes;

namespace Compat.Checking.Sending;

/// <summary>The start of a response's body on one line. Many frameworks explain a refusal only there.</summary>
internal static partial class ResponseExcerpt
{
    private const int MaxBytes = 8192;
    private const int MaxLength = 600;

    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(5);

    /// <summary>Returns an empty text if the body does not arrive, because the status alone decides the outcome.</summary>
    public static async Task<string> ReadAsync(HttpContent content, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(ReadLimit, HostMachine.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            byte[] start = new byte[MaxBytes];
            await using Stream body = await content.ReadAsStreamAsync(either.Token);
            int length = await body.ReadAtLeastAsync(start, MaxBytes, throwOnEndOfStream: false, either.Token);
            return Wording.Shorten(ControlCharacters().Replace(Encoding.UTF8.GetString(start, 0, length), " ").Trim(), MaxLength);
        }
        catch (Exception e) when (e is IOException or HttpRequestException or OperationCanceledException)
        {
            return "";
        }
    }

    // Tabs and spaces inside a line stay, so that report files still recognize and mask a secret.
    [GeneratedRegex(@"[\p{Cc}-[\t]][\p{Cc} ]*")]
    private static partial Regex ControlCharacters();
}
