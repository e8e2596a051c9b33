using System.Net;
using System.Net.Sockets;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Wire.Records;

namespace Compat.Checking.Sending;

/// <summary>Sends a sample's value with its headers.</summary>
internal sealed class HttpCaller(Uri url, HttpMethod method) : ICaller
{
    private const string KeyPlaceholder = "{key}";

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, UseCookies = false });

    public static CallOutcome OutcomeOf(HttpStatusCode status) => status switch
    {
        >= HttpStatusCode.OK and < HttpStatusCode.MultipleChoices => CallOutcome.Accepted,
        HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError => CallOutcome.Unknown,
        _ => CallOutcome.Refused,
    };

    public async Task<bool?> ProbeAsync(CancellationToken cancellation)
    {
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(url.IdnHost, url.Port, cancellation);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public async Task<CallResult> CallAsync(RecordLine sample, Placeholders values, CancellationToken cancellation)
    {
        using HttpRequestMessage request = RequestOf(sample, UrlOf(sample, values));
        try
        {
            using HttpResponseMessage response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            CallOutcome outcome = OutcomeOf(response.StatusCode);
            string reason = outcome == CallOutcome.Accepted ? "" : await ResponseExcerpt.ReadAsync(response.Content, cancellation);
            return new CallResult(outcome, $"got status {(int)response.StatusCode}", reason);
        }
        catch (Exception e) when (e is HttpRequestException or SocketException)
        {
            bool isUnsent = e is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
            return new CallResult(isUnsent ? CallOutcome.NotSent : CallOutcome.Unknown, $"failed ({e.GetBaseException().Message})");
        }
    }

    public void Dispose() => _client.Dispose();

    private Uri UrlOf(RecordLine sample, Placeholders values)
    {
        string text = values.Fill(url.OriginalString);
        if (!text.Contains(KeyPlaceholder, StringComparison.Ordinal))
        {
            return new Uri(text);
        }

        string key = Samples.TextOf(sample.Key.Bytes)
            ?? throw new CheckException($"--input, line {sample.Line}: the sample needs a key, because the URL has {KeyPlaceholder}.");
        return new Uri(text.Replace(KeyPlaceholder, Uri.EscapeDataString(key), StringComparison.Ordinal));
    }

    private HttpRequestMessage RequestOf(RecordLine sample, Uri target)
    {
        var content = new ReadOnlyMemoryContent(sample.Value.Bytes ?? default);

        // On a reused connection, a request to a dead instance would look as if it might have arrived.
        var request = new HttpRequestMessage(method, target) { Content = content, Headers = { ConnectionClose = true } };
        foreach (RecordHeader header in sample.Headers ?? [])
        {
            string value = Samples.TextOf(header.Value) ?? "";
            bool isAdded =
                request.Headers.TryAddWithoutValidation(header.Key, value) || content.Headers.TryAddWithoutValidation(header.Key, value);
            if (!isAdded || value.Any(char.IsControl))
            {
                throw new CheckException($"--input, line {sample.Line}: the header {header.Key} is not valid in HTTP.");
            }
        }

        content.Headers.ContentType ??= new("application/json");
        return request;
    }
}
