using Compat.Wire;

namespace Compat.Platform.Network;

/// <summary>A login that expires unless the client reauthenticates on the same connection (KIP-368).</summary>
public interface IRenewableLogin
{
    /// <summary>How long the first session is valid.</summary>
    TimeSpan Lifetime { get; }

    /// <summary>Logs in again. It obtains its token or ticket before the first request, and sends nothing if there is none.</summary>
    Task<LoginResult> RenewAsync(ILoginChannel channel);
}

/// <summary>Carries the requests of one login, with no other request between them.</summary>
public interface ILoginChannel
{
    /// <summary>Sends a request and returns its response.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : class, IWireMessage<TResponse>;
}

/// <summary>The outcome of a login.</summary>
/// <param name="Problem">Why it failed; null if it succeeded.</param>
/// <param name="Lifetime">How long the session is valid; zero if it does not expire.</param>
/// <param name="Cause">The kind of the problem.</param>
public sealed record LoginResult(string? Problem, TimeSpan Lifetime = default, CloseKind Cause = CloseKind.Other);
