using System.Security.Cryptography;
using System.Text;
using Compat.Platform;
using Compat.Security.Kerberos;
using Compat.Security.OAuth;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Security.Sasl;

/// <summary>Logs this node in to another one over a new channel, before its first request.</summary>
public sealed class SaslClient(OwnLogin login, string clientId)
{
    /// <summary>The start of the problem when the other side has rejected the credentials.</summary>
    public const string Refused = "it refused";

    private const int MaxResponseBytes = 1024 * 1024;
    private const short HandshakeVersion = 1;
    private const short AuthenticateVersion = 1;

    private int _lastCorrelationId;

    /// <summary>Returns why the login failed, or null, and the means to reauthenticate if the session expires.</summary>
    public async ValueTask<(string? Problem, IRenewableLogin? Login)> LogInAsync(IByteChannel channel, string host)
    {
        var reader = new FrameReader(channel);
        try
        {
            SaslHandshakeResponse? chosen = await AskAsync<SaslHandshakeRequest, SaslHandshakeResponse>(
                channel, reader, new() { Mechanism = login.Mechanism }, HandshakeVersion);
            return chosen is null ? ("it closed the connection before the login", null)
                : chosen.ErrorCode != ErrorCode.None ? ($"it does not offer {login.Mechanism}, only {string.Join(", ", chosen.Mechanisms)}", null)
                : login.Tokens is { } tokens ? await ShowAsync(channel, reader, tokens)
                : login.Kerberos is { } kerberos ? (await LogInWithKerberosAsync(channel, reader, kerberos, host), null)
                : login.Mechanism == "PLAIN" ? ((await SendAsync(channel, reader, $"\0{login.User}\0{login.Password}")).Problem, null)
                : (await LogInWithScramAsync(channel, reader, ScramHash.Of(login.Mechanism)), null);
        }
        catch (WireFormatException e)
        {
            return ($"its response to the login is malformed: {e.Message}", null);
        }
        finally
        {
            reader.ReleaseBuffer();
        }
    }

    private async ValueTask<(string? Problem, IRenewableLogin? Login)> ShowAsync(IByteChannel channel, FrameReader reader, TokenSource tokens)
    {
        (byte[]? message, string? problem) = await tokens.ShowAsync();
        if (message is null)
        {
            return (problem, null);
        }

        SaslAuthenticateResponse? answer = await AskAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(
            channel, reader, new() { AuthBytes = message }, AuthenticateVersion);
        return answer is null ? ("it closed the connection during the login", null)
            : answer.ErrorCode != ErrorCode.None || answer.AuthBytes.Length > 0
                ? ($"{Refused} this node's token: {answer.ErrorMessage}{Encoding.UTF8.GetString(answer.AuthBytes.Span)}", null)
            : (null, answer.SessionLifetimeMs > 0 ? new TokenLogin(tokens, TimeSpan.FromMilliseconds(answer.SessionLifetimeMs)) : null);
    }

    private async ValueTask<string?> LogInWithKerberosAsync(IByteChannel channel, FrameReader reader, KerberosIdentity own, string host)
    {
        if (KerberosIdentity.MissingLibrary is { } missing)
        {
            return missing;
        }

        using var context = new KerberosContext(own);
        try
        {
            byte[] message = [];
            await own.Turn.WaitAsync();
            await Task.Run(() =>
            {
                try
                {
                    message = context.Initiate(host, []);
                }
                finally
                {
                    own.Turn.Release();
                }
            });

            for (bool isLast = false; ;)
            {
                SaslAuthenticateResponse? answer = await AskAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(channel, reader, new() { AuthBytes = message }, AuthenticateVersion);
                if (answer is null || answer.ErrorCode != ErrorCode.None || isLast)
                {
                    return answer is null ? "it closed the connection during the login"
                        : answer.ErrorCode != ErrorCode.None ? $"{Refused} the login of {own.Principal}: {answer.ErrorMessage}"
                        : null;
                }

                isLast = context.IsEstablished;
                message = !isLast ? context.Initiate(host, answer.AuthBytes.Span)
                    : (context.ReadLayers(answer.AuthBytes.Span) & KerberosContext.NoSecurityLayer) != 0 ? context.WriteLayer()
                    : throw new KerberosException("the other node wants a security layer");
            }
        }
        catch (KerberosException e)
        {
            return $"the Kerberos login of {own.Principal} failed: {e.Message}";
        }
    }

    private async ValueTask<string?> LogInWithScramAsync(IByteChannel channel, FrameReader reader, ScramHash hash)
    {
        string nonce = Convert.ToBase64String(RandomNumberGenerator.GetBytes(hash.Bytes));
        string first = $"n={SaslName.Encode(login.User!)},r={nonce}{(login.IsDelegationToken ? ",tokenauth=true" : "")}";
        (string challenge, string? problem) = await SendAsync(channel, reader, $"n,,{first}");
        string[] parts = challenge.Split(',');
        if (problem is not null || parts.Length < 3 || ScramText.Value(parts[0], 'r') is not { } both || !both.StartsWith(nonce, StringComparison.Ordinal)
            || ScramText.Value(parts[1], 's') is not { } salt || ScramText.TryDecode(salt) is not { } saltBytes
            || !int.TryParse(ScramText.Value(parts[2], 'i'), out int iterations) || iterations < ScramHash.MinIterations)
        {
            return problem ?? "its SCRAM challenge is invalid";
        }

        byte[] salted = hash.SaltedPassword(login.Password, saltBytes, iterations);
        byte[] clientKey = hash.ClientKey(salted);
        string last = $"c=biws,r={both}";
        byte[] conversation = Encoding.UTF8.GetBytes($"{first},{challenge},{last}");
        byte[] proof = hash.Sign(hash.Hash(clientKey), conversation);
        ScramText.Xor(proof, clientKey);
        (string answer, problem) = await SendAsync(channel, reader, $"{last},p={Convert.ToBase64String(proof)}");
        string expected = $"v={Convert.ToBase64String(hash.Sign(hash.ServerKey(salted), conversation))}";
        return problem ?? (answer == expected ? null : "it did not prove that it knows the password");
    }

    private async ValueTask<(string Answer, string? Problem)> SendAsync(IByteChannel channel, FrameReader reader, string message)
    {
        SaslAuthenticateResponse? answer = await AskAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(
            channel, reader, new() { AuthBytes = Encoding.UTF8.GetBytes(message) }, AuthenticateVersion);
        return answer is null ? ("", "it closed the connection during the login")
            : answer.ErrorCode != ErrorCode.None ? ("", $"{Refused} the login of {login.User}: {answer.ErrorMessage}")
            : (Encoding.UTF8.GetString(answer.AuthBytes.Span), null);
    }

    private async ValueTask<TResponse?> AskAsync<TRequest, TResponse>(IByteChannel channel, FrameReader reader, TRequest request, short version)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>
    {
        var header = new RequestHeader(TRequest.Key, version, ++_lastCorrelationId, clientId);
        if (!await channel.SendAsync([RequestFrame.Encode(header, request)]) || await reader.ReadAsync(MaxResponseBytes) is not { } frame)
        {
            return null;
        }

        try
        {
            // Copy the bytes, because the response outlives the frame.
            var answer = new WireReader(frame.Memory.ToArray());
            ResponseHeader.Read(ref answer, TRequest.Key, version);
            return TResponse.Read(ref answer, version);
        }
        finally
        {
            frame.Buffer.Release();
        }
    }
}
