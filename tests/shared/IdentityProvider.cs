using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;

namespace Compat.Tests;

/// <summary>
/// An identity provider on the loopback interface: it serves its key set at /keys and signs a token for whoever asks at /token. What a test changes holds for
/// the next request.
/// </summary>
internal sealed class IdentityProvider : IAsyncDisposable
{
    public const string Issuer = "https://identity.test/";
    public const string Audience = "the-cluster";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2? _certificate;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public IdentityProvider(X509Certificate2? certificate = null)
    {
        _certificate = certificate;
        Keys = Key.PublicSet();
        _listener.Start();
        _serving = ServeAsync();
    }

    public TestSigningKey Key { get; set; } = TestSigningKey.Rsa("first");

    /// <summary>What /keys answers.</summary>
    public string Keys { get; set; }

    /// <summary>The status of every answer.</summary>
    public string Status { get; set; } = "200 OK";

    /// <summary>What an answer waits for once it is made.</summary>
    public Task Ready { get; set; } = Task.CompletedTask;

    /// <summary>For how long a token of /token is valid.</summary>
    public TimeSpan Life { get; set; } = TimeSpan.FromHours(1);

    /// <summary>The requests so far, each with its headers and form.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    public string Url => $"{(_certificate is null ? "http" : "https")}://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}";

    public int CountOf(string path) => Requests.Count(request => request.Split(' ')[1] == path);

    /// <summary>A token as a client of this cluster has it.</summary>
    public string Sign(string user = "alice", TimeSpan? life = null) => Key.Sign(Claims(user, DateTimeOffset.UtcNow, life ?? Life));

    public static Dictionary<string, object> Claims(string user, DateTimeOffset now, TimeSpan life) => new()
    {
        ["sub"] = user,
        ["iss"] = Issuer,
        ["aud"] = Audience,
        ["iat"] = now.ToUnixTimeSeconds(),
        ["exp"] = (now + life).ToUnixTimeSeconds(),
    };

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        await _serving;
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                _ = AnswerAsync(await _listener.AcceptTcpClientAsync(_stop.Token));
            }
        }
        catch (Exception e) when (e is OperationCanceledException or InvalidOperationException or SocketException)
        {
            // The test is over.
        }
    }

    private async Task AnswerAsync(TcpClient client)
    {
        using (client)
        {
            try
            {
                Stream stream = client.GetStream();
                if (_certificate is not null)
                {
                    var tls = new SslStream(stream);
                    await tls.AuthenticateAsServerAsync(_certificate);
                    stream = tls;
                }

                await using (stream)
                {
                    string request = await ReadAsync(stream);
                    string body = request.Split(' ')[1] == "/keys" ? Keys : JsonSerializer.Serialize(new { access_token = Sign(UserIn(request)), token_type = "Bearer", expires_in = (int)Life.TotalSeconds });
                    Requests.Enqueue(request);
                    await Ready;
                    await stream.WriteAsync(Encoding.UTF8.GetBytes(
                        $"HTTP/1.1 {Status}\r\nContent-Type: application/json\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\nConnection: close\r\n\r\n{body}"));
                }
            }
            catch (Exception e) when (e is IOException or System.Security.Authentication.AuthenticationException)
            {
                // The client left.
            }
        }
    }

    /// <summary>Whoever shows an id and a secret gets a token for that id.</summary>
    private static string UserIn(string request)
    {
        const string Header = "Authorization: Basic ";
        int start = request.IndexOf(Header, StringComparison.OrdinalIgnoreCase);
        return start < 0 ? "somebody" : Encoding.UTF8.GetString(Convert.FromBase64String(request[(start + Header.Length)..].Split("\r\n")[0])).Split(':')[0];
    }

    private static async Task<string> ReadAsync(Stream stream)
    {
        var text = new StringBuilder();
        byte[] buffer = new byte[4096];
        while (true)
        {
            int read = await stream.ReadAsync(buffer);
            if (read == 0 && text.Length == 0)
            {
                throw new IOException("the client asked for nothing");
            }

            text.Append(Encoding.UTF8.GetString(buffer, 0, read));
            string[] parts = text.ToString().Split("\r\n\r\n", 2);
            string? length = parts[0].Split("\r\n").FirstOrDefault(line => line.StartsWith("Content-Length:", StringComparison.OrdinalIgnoreCase))?.Split(':')[1];
            if (read == 0 || (parts.Length == 2 && parts[1].Length >= int.Parse(length ?? "0", System.Globalization.CultureInfo.InvariantCulture)))
            {
                return text.ToString();
            }
        }
    }
}

/// <summary>A key pair of an identity provider.</summary>
internal sealed class TestSigningKey
{
    // Generating an RSA key pair takes a fifth of a second, so the tests of a process share them.
    private static readonly ConcurrentDictionary<(string Name, int Bits), RSA> RsaPairs = new();

    private readonly string _algorithm;
    private readonly Dictionary<string, string> _publicKey;
    private readonly Func<byte[], byte[]> _sign;

    private TestSigningKey(string id, string algorithm, Dictionary<string, string> publicKey, Func<byte[], byte[]> sign)
    {
        (Id, _algorithm, _sign) = (id, algorithm, sign);
        _publicKey = new(publicKey) { ["kid"] = id, ["use"] = "sig" };
    }

    public string Id { get; }

    /// <summary>Keys with the same id have the same key pair, unless <paramref name="pair"/> names another one.</summary>
    public static TestSigningKey Rsa(string id, string algorithm = "RS256", int bits = 2048, string? pair = null)
    {
        RSA rsa = RsaPairs.GetOrAdd((pair ?? id, bits), key => RSA.Create(key.Bits));
        lock (rsa)
        {
            RSAParameters parameters = rsa.ExportParameters(false);
            return new(id, algorithm, new() { ["kty"] = "RSA", ["n"] = Base64Url.EncodeToString(parameters.Modulus), ["e"] = Base64Url.EncodeToString(parameters.Exponent) }, Sign);
        }

        byte[] Sign(byte[] text)
        {
            lock (rsa)
            {
                return rsa.SignData(text, HashOf(algorithm), algorithm[0] == 'P' ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1);
            }
        }
    }

    public static TestSigningKey Elliptic(string id, string algorithm)
    {
        (ECCurve curve, string name) = algorithm switch
        {
            "ES256" => (ECCurve.NamedCurves.nistP256, "P-256"),
            "ES384" => (ECCurve.NamedCurves.nistP384, "P-384"),
            _ => (ECCurve.NamedCurves.nistP521, "P-521"),
        };
        var ecdsa = ECDsa.Create(curve);
        ECPoint point = ecdsa.ExportParameters(false).Q;
        return new(
            id, algorithm, new() { ["kty"] = "EC", ["crv"] = name, ["x"] = Base64Url.EncodeToString(point.X), ["y"] = Base64Url.EncodeToString(point.Y) },
            text => ecdsa.SignData(text, HashOf(algorithm)));
    }

    /// <summary>A token with this key's signature, or with another header or signature for a test that wants those.</summary>
    public string Sign(IReadOnlyDictionary<string, object> claims, object? header = null, Func<byte[], byte[]>? sign = null)
    {
        string text = $"{Encode(header ?? new { alg = _algorithm, kid = Id })}.{Encode(claims)}";
        return $"{text}.{Base64Url.EncodeToString((sign ?? _sign)(Encoding.ASCII.GetBytes(text)))}";
    }

    /// <summary>The key set with this key and others.</summary>
    public string PublicSet(params TestSigningKey[] others) => JsonSerializer.Serialize(new { keys = others.Prepend(this).Select(key => key._publicKey) });

    private static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));

    private static HashAlgorithmName HashOf(string algorithm) => algorithm[2..] switch
    {
        "256" => HashAlgorithmName.SHA256,
        "384" => HashAlgorithmName.SHA384,
        _ => HashAlgorithmName.SHA512,
    };
}
