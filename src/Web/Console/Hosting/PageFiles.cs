using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Compat.Web.Console.Api;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Console.Hosting;

/// <summary>Serves the files of Console/Page, which Page.targets compresses and embeds. A proxy may remove its prefix from the path or leave it there.</summary>
internal sealed class PageFiles
{
    private const string Index = "index.html";
    private const int MaxDepth = 4;

    private readonly Dictionary<string, PageFile> _files = [];
    private readonly string _policy;

    public PageFiles()
    {
        using var reader = new BinaryReader(typeof(PageFiles).Assembly.GetManifestResourceStream("page.bin")!);
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            _files[reader.ReadString()] = new PageFile(reader.ReadBytes(reader.ReadInt32()));
        }

        var hashes = new StringBuilder();
        foreach (string script in _files.TryGetValue(Index, out PageFile? index) ? Encoding.UTF8.GetString(index.Decompress()).Split("<script")[1..] : [])
        {
            // Browsers normalize line ends before they hash a script.
            string text = script[(script.IndexOf('>') + 1)..script.IndexOf("</script>", StringComparison.Ordinal)].Replace("\r\n", "\n", StringComparison.Ordinal);
            hashes.Append(" 'sha256-").Append(Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))).Append('\'');
        }

        _policy = $"{BrowserRules.Policy}; script-src 'self'{hashes}; style-src 'self'; img-src 'self'; connect-src 'self'";
    }

    public Task SendAsync(HttpContext context, RequestTarget target, Action noteMisdirected)
    {
        (HttpRequest request, string[] path) = (context.Request, target.Segments);
        if (request.Method is not ("GET" or "HEAD"))
        {
            throw NotFound();
        }

        for (int start = Math.Max(0, path.Length - MaxDepth); start < path.Length && !target.EndsWithSlash; start++)
        {
            if (string.Join('/', path[start..]) is var name && _files.TryGetValue(name, out PageFile? file))
            {
                return SendAsync(context, name, file);
            }
        }

        // Any other path may be a proxy's prefix. The page adds a missing last slash itself. A probe or a registry client must not get status 200.
        bool isPage = path.Length == 0 || target.EndsWithSlash || request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal) || !path[^1].Contains('.');
        bool isOtherService = path is ["api" or "metrics" or "health" or "faults" or "groups" or "subjects" or "schemas"
            or "config" or "v1" or "v3" or "topics" or "brokers" or "consumers", ..];
        if (isOtherService)
        {
            noteMisdirected();
        }

        return isPage && !isOtherService && _files.TryGetValue(Index, out PageFile? index) ? SendAsync(context, Index, index) : throw NotFound();
    }

    private static ConsoleException NotFound() => ConsoleException.NotFound(
        $"This port has the Kafka protocol, the console at / and its API at {ConsoleCall.Root}. Metrics and health are on metrics.port, and the schema registry is on schema.registry.listeners.");

    private Task SendAsync(HttpContext context, string name, PageFile file)
    {
        IHeaderDictionary headers = context.Response.Headers;
        (headers.CacheControl, headers.ETag, headers.Vary) = ("no-cache", file.Tag, "Accept-Encoding");
        if (name == Index)
        {
            headers.ContentSecurityPolicy = _policy;
        }

        if (context.Request.Headers.IfNoneMatch.ToString().Contains(file.Tag, StringComparison.Ordinal))
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }

        bool takesGzip = Array.Exists(context.Request.Headers.AcceptEncoding.ToString().Replace(" ", "", StringComparison.Ordinal).Split(','),
            coding => coding.StartsWith("gzip", StringComparison.OrdinalIgnoreCase) && !coding.TrimEnd('0', '.').EndsWith(";q=", StringComparison.Ordinal));
        if (takesGzip)
        {
            headers.ContentEncoding = "gzip";
        }

        string type = name[name.LastIndexOf('.')..] switch
        {
            ".html" => "text/html; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/plain; charset=utf-8",
        };
        return context.Response.SendAsync(StatusCodes.Status200OK, type, takesGzip ? file.Gzip : file.Decompress());
    }

    private sealed class PageFile(byte[] gzip)
    {
        public byte[] Gzip => gzip;

        /// <summary>A gzip file ends with the checksum and the length of its content. The tag is weak, because both encodings share it.</summary>
        public string Tag { get; } = $"W/\"{Convert.ToHexString(gzip.AsSpan(Math.Max(0, gzip.Length - 8)))}\"";

        public byte[] Decompress()
        {
            var content = new MemoryStream();
            using var stream = new GZipStream(new MemoryStream(gzip), CompressionMode.Decompress);
            stream.CopyTo(content);
            return content.ToArray();
        }
    }
}
