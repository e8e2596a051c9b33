using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Compat.Platform.Network;
using Compat.Security.Iam;
using Compat.Security.Kerberos;
using Compat.Security.OAuth;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Security.Sasl;

/// <summary>The client's side of one login or reauthentication, in any mechanism.</summary>
internal sealed class ClientConversation(OwnLogin login, string host, short authenticateVersion, ILoginChannel channel)
{
    // The only version that SaslAuthenticate requests may follow.
    private const short HandshakeVersion = 1;

    // Hashing cannot be cancelled. Kafka stores at most 16,384 iterations.
    private const int MaxScramIterations = 1_000_000;

    // A longer session is renewed earlier than necessary.
    private const long MaxLifetimeMs = 24 * 60 * 60 * 1000;

    private TimeSpan _lifetime;

    /// <summary>Logs in. The cancellation ends the wait for a token or a ticket.</summary>
    public async Task<LoginResult> RunAsync(CancellationToken cancellation)
    {
        try
        {
            await (login switch
            {
                { Iam: { } iam } => LogInWithIamAsync(iam),
                { Tokens: { } tokens } => LogInWithTokenAsync(tokens, cancellation),
                { Kerberos: { } kerberos } => LogInWithKerberosAsync(kerberos, cancellation),
                { Mechanism: "PLAIN" } => LogInWithPlainAsync(),
                _ => LogInWithScramAsync(ScramHash.Of(login.Mechanism)),
            });
            return new LoginResult(null, _lifetime);
        }
        catch (KerberosException e)
        {
            return new LoginResult($"the Kerberos login of {login.Kerberos!.Principal} failed: {e.Message}");
        }
        catch (InvalidCredentialException e)
        {
            return new LoginResult(e.Message, Cause: CloseKind.WrongCredentials);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            return new LoginResult(e.Message);
        }
    }

    private async Task LogInWithPlainAsync()
    {
        await ChooseMechanismAsync();
        await SendTextAsync($"\0{login.User}\0{login.Password}");
    }

    private async Task LogInWithTokenAsync(TokenSource tokens, CancellationToken cancellation)
    {
        (byte[]? message, string? problem) = await tokens.ShowAsync().AsTask().WaitAsync(cancellation);
        if (message is null)
        {
            throw new AuthenticationException(problem);
        }

        await ChooseMechanismAsync();
        await SendTokenAsync(message);
    }

    private async Task LogInWithIamAsync(IamSigner iam)
    {
        await ChooseMechanismAsync();
        byte[] message = iam.CreateMessage(login.Mechanism, host);
        await (login.Mechanism == IamMechanism.MskName ? SendAsync(message) : SendTokenAsync(message));
    }

    private async Task SendTokenAsync(byte[] message)
    {
        ReadOnlyMemory<byte> error = await SendAsync(message);
        if (!error.IsEmpty)
        {
            throw Refusal(Encoding.UTF8.GetString(error.Span));
        }
    }

    private async Task LogInWithKerberosAsync(KerberosIdentity own, CancellationToken cancellation)
    {
        if (KerberosIdentity.MissingLibrary is { } missing)
        {
            throw new AuthenticationException(missing);
        }

        using var context = new KerberosContext(own);
        byte[] ticket = await context.BeginAsync(host, cancellation);
        await ChooseMechanismAsync();
        ReadOnlyMemory<byte> answer = await SendAsync(ticket);
        while (!context.IsEstablished)
        {
            answer = await SendAsync(context.Initiate(host, answer.Span));
        }

        if ((context.ReadLayers(answer.Span) & KerberosContext.NoSecurityLayer) == 0)
        {
            throw new KerberosException("the other node wants a security layer");
        }

        await SendAsync(context.WriteLayer());
    }

    private async Task LogInWithScramAsync(ScramHash hash)
    {
        await ChooseMechanismAsync();
        string nonce = Convert.ToBase64String(RandomNumberGenerator.GetBytes(hash.Bytes));
        string first = $"n={SaslName.Encode(login.User!)},r={nonce}{(login.IsDelegationToken ? ",tokenauth=true" : "")}";
        string challenge = await SendTextAsync($"n,,{first}");
        string[] parts = challenge.Split(',');
        if (parts.Length < 3
            || ScramText.Value(parts[0], 'r') is not { } both || !both.StartsWith(nonce, StringComparison.Ordinal)
            || ScramText.Value(parts[1], 's') is not { } salt || ScramText.TryDecode(salt) is not { } saltBytes
            || !int.TryParse(ScramText.Value(parts[2], 'i'), out int iterations)
            || iterations is < ScramHash.MinIterations or > MaxScramIterations)
        {
            throw new AuthenticationException("its SCRAM challenge is invalid");
        }

        byte[] salted = hash.SaltedPassword(login.Password, saltBytes, iterations);
        byte[] clientKey = hash.ClientKey(salted);
        string last = $"c=biws,r={both}";
        byte[] conversation = Encoding.UTF8.GetBytes($"{first},{challenge},{last}");
        byte[] proof = hash.Sign(hash.Hash(clientKey), conversation);
        ScramText.Xor(proof, clientKey);
        string answer = await SendTextAsync($"{last},p={Convert.ToBase64String(proof)}");
        if (answer != $"v={Convert.ToBase64String(hash.Sign(hash.ServerKey(salted), conversation))}")
        {
            throw new AuthenticationException("it did not prove that it knows the password");
        }
    }

    private async Task ChooseMechanismAsync()
    {
        SaslHandshakeResponse chosen = await channel.AskAsync(new SaslHandshakeRequest { Mechanism = login.Mechanism }, HandshakeVersion);
        if (chosen.ErrorCode != ErrorCode.None)
        {
            throw new AuthenticationException($"it does not offer {login.Mechanism}, only {string.Join(", ", chosen.Mechanisms)}");
        }
    }

    private async Task<string> SendTextAsync(string message)
    {
        ReadOnlyMemory<byte> answer = await SendAsync(Encoding.UTF8.GetBytes(message));
        return Encoding.UTF8.GetString(answer.Span);
    }

    private async Task<ReadOnlyMemory<byte>> SendAsync(byte[] message)
    {
        SaslAuthenticateResponse answer = await channel.AskAsync(new SaslAuthenticateRequest { AuthBytes = message }, authenticateVersion);
        if (answer.ErrorCode != ErrorCode.None)
        {
            throw Refusal(answer.ErrorMessage);
        }

        _lifetime = TimeSpan.FromMilliseconds(Math.Clamp(answer.SessionLifetimeMs, 0, MaxLifetimeMs));
        return answer.AuthBytes;
    }

    private InvalidCredentialException Refusal(string? reason)
    {
        string subject = login switch
        {
            { Iam: not null } => "the IAM login with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
            { Tokens: not null } => "this node's token",
            _ => $"the login of {login.Kerberos?.Principal ?? login.User}",
        };
        return new InvalidCredentialException($"it refused {subject}: {reason}");
    }
}
