using System.Net;

namespace Compat.Checking.Setup;

/// <summary>Connects an HTTP server, which outlives the runs, with the current run.</summary>
public sealed class HttpStub
{
    /// <param name="listen">
    /// Starts a loopback server and returns its port. The function gives the status for a request's text, or null for no response.
    /// </param>
    public HttpStub(Func<Func<string, Task<int?>>, int> listen) => Url = $"http://127.0.0.1:{listen(DecideAsync)}";

    internal string Url { get; }

    internal Func<string, Task<int?>>? Handler { get; set; }

    /// <summary>Whether a text has the placeholder for its URL.</summary>
    public static bool IsNamedIn(string text) => AddressPlaceholders.Names(text, AddressPlaceholders.Http);

    private Task<int?> DecideAsync(string text) => Handler?.Invoke(text) ?? Task.FromResult<int?>((int)HttpStatusCode.OK);
}
