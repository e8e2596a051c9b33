using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>The principal of a request, as its type and name.</summary>
/// <param name="Type">User.</param>
/// <param name="Name">The name.</param>
public readonly record struct Requester(string Type, string Name)
{
    /// <summary>The form used in records: <c>User:alice</c>.</summary>
    public override string ToString() => $"{Type}:{Name}";
}

/// <summary>Decides the delegation token requests (KIP-48, KIP-373). A token authenticates as its owner. The owner and the renewers can renew or expire it.</summary>
public static class DelegationTokens
{
    private const short NeededLevel = 14;
    private const int MaxRemovals = 1000;
    private const string UserType = "User";

    internal static Decision<CreateDelegationTokenResponse> Create(ControllerTurn turn, CreateDelegationTokenRequest request, Requester requester, long now)
    {
        Requester owner = string.IsNullOrEmpty(request.OwnerPrincipalName) ? requester : new Requester(request.OwnerPrincipalType ?? "", request.OwnerPrincipalName);
        ErrorCode error = Check(turn);
        error = error != ErrorCode.None ? error
            : request.Renewers.Any(renewer => renewer.PrincipalType != UserType) ? ErrorCode.InvalidPrincipalType
            : turn.Image.Retained.Of<DelegationTokenRecord>().Count() >= DelegationTokenRules.MaxTokens ? ErrorCode.PolicyViolation
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            return Decision<CreateDelegationTokenResponse>.Unchanged(Failure(request, requester, error));
        }

        DelegationTokenRules rules = turn.Options.Tokens!;
        long end = Sum(now, request.MaxLifetimeMs > 0 ? Math.Min(request.MaxLifetimeMs, rules.MaxLifetimeMs) : rules.MaxLifetimeMs);
        DelegationTokenRecord token = new()
        {
            TokenId = Uuid.Create(turn.Random).ToString(),
            Owner = owner.ToString(),
            Requester = requester.ToString(),
            Renewers = request.Renewers.ConvertAll(renewer => $"{renewer.PrincipalType}:{renewer.PrincipalName}"),
            IssueTimestamp = now,
            MaxTimestamp = end,
            ExpirationTimestamp = Math.Min(end, Sum(now, rules.ExpiryTimeMs)),
        };
        return new Decision<CreateDelegationTokenResponse>([new MetadataRecord(token, 0)], new CreateDelegationTokenResponse
        {
            PrincipalType = owner.Type,
            PrincipalName = owner.Name,
            TokenRequesterPrincipalType = requester.Type,
            TokenRequesterPrincipalName = requester.Name,
            IssueTimestampMs = now,
            ExpiryTimestampMs = token.ExpirationTimestamp,
            MaxTimestampMs = end,
            TokenId = token.TokenId,
            Hmac = rules.Sign(token.TokenId),
        });
    }

    internal static Decision<RenewDelegationTokenResponse> Renew(ControllerTurn turn, RenewDelegationTokenRequest request, Requester requester, long now)
    {
        (ErrorCode error, DelegationTokenRecord? token) = Find(turn, request.Hmac, requester);
        error = error == ErrorCode.None && HasExpired(token!, now) ? ErrorCode.DelegationTokenExpired : error;
        if (error != ErrorCode.None)
        {
            return Decision<RenewDelegationTokenResponse>.Unchanged(new() { ErrorCode = error });
        }

        long most = turn.Options.Tokens!.ExpiryTimeMs;
        DelegationTokenRecord renewed = Until(token!, Sum(now, request.RenewPeriodMs > 0 ? Math.Min(request.RenewPeriodMs, most) : most));
        return new Decision<RenewDelegationTokenResponse>([new MetadataRecord(renewed, 0)], new() { ExpiryTimestampMs = renewed.ExpirationTimestamp });
    }

    internal static Decision<ExpireDelegationTokenResponse> Expire(ControllerTurn turn, ExpireDelegationTokenRequest request, Requester requester, long now)
    {
        (ErrorCode error, DelegationTokenRecord? token) = Find(turn, request.Hmac, requester);
        if (error == ErrorCode.None && request.ExpiryTimePeriodMs < 0)
        {
            return new Decision<ExpireDelegationTokenResponse>([Remove(token!)], new() { ExpiryTimestampMs = now });
        }

        error = error == ErrorCode.None && HasExpired(token!, now) ? ErrorCode.DelegationTokenExpired : error;
        if (error != ErrorCode.None)
        {
            return Decision<ExpireDelegationTokenResponse>.Unchanged(new() { ErrorCode = error });
        }

        DelegationTokenRecord changed = Until(token!, Sum(now, request.ExpiryTimePeriodMs));
        return new Decision<ExpireDelegationTokenResponse>([new MetadataRecord(changed, 0)], new() { ExpiryTimestampMs = changed.ExpirationTimestamp });
    }

    /// <summary>Removes expired tokens. The result is true if there may be more.</summary>
    internal static Decision<bool> DecideExpired(ControllerTurn turn, long now)
    {
        MetadataRecord[] records = [.. turn.Image.Retained.Of<DelegationTokenRecord>().Where(token => HasExpired(token, now)).Take(MaxRemovals).Select(Remove)];
        return new Decision<bool>(records, records.Length == MaxRemovals);
    }

    /// <summary>The response that refuses a token.</summary>
    public static CreateDelegationTokenResponse Failure(CreateDelegationTokenRequest request, Requester requester, ErrorCode error)
    {
        bool namesOwner = !string.IsNullOrEmpty(request.OwnerPrincipalName);
        return new CreateDelegationTokenResponse
        {
            ErrorCode = error,
            PrincipalType = namesOwner ? request.OwnerPrincipalType ?? "" : requester.Type,
            PrincipalName = namesOwner ? request.OwnerPrincipalName! : requester.Name,
            TokenRequesterPrincipalType = requester.Type,
            TokenRequesterPrincipalName = requester.Name,
            IssueTimestampMs = -1,
            ExpiryTimestampMs = -1,
            MaxTimestampMs = -1,
        };
    }

    private static ErrorCode Check(ControllerTurn turn) =>
        turn.Options.Tokens is null ? ErrorCode.DelegationTokenAuthDisabled
        : turn.MetadataVersion.Level < NeededLevel ? ErrorCode.UnsupportedVersion
        : ErrorCode.None;

    private static (ErrorCode Error, DelegationTokenRecord? Token) Find(ControllerTurn turn, ReadOnlyMemory<byte> signature, Requester requester)
    {
        if (Check(turn) is var error and not ErrorCode.None)
        {
            return (error, null);
        }

        DelegationTokenRules rules = turn.Options.Tokens!;
        DelegationTokenRecord? token = turn.Image.Retained.Of<DelegationTokenRecord>().FirstOrDefault(token => rules.IsSignature(signature.Span, token.TokenId));
        string name = requester.ToString();
        return token is null ? (ErrorCode.DelegationTokenNotFound, null)
            : token.Owner == name || token.Renewers.Contains(name) ? (ErrorCode.None, token)
            : (ErrorCode.DelegationTokenOwnerMismatch, null);
    }

    private static bool HasExpired(DelegationTokenRecord token, long now) => Math.Min(token.MaxTimestamp, token.ExpirationTimestamp) < now;

    private static DelegationTokenRecord Until(DelegationTokenRecord token, long end) => new()
    {
        TokenId = token.TokenId,
        Owner = token.Owner,
        Requester = token.Requester,
        Renewers = token.Renewers,
        IssueTimestamp = token.IssueTimestamp,
        MaxTimestamp = token.MaxTimestamp,
        ExpirationTimestamp = Math.Min(token.MaxTimestamp, end),
    };

    private static MetadataRecord Remove(DelegationTokenRecord token) => new(new RemoveDelegationTokenRecord { TokenId = token.TokenId }, 0);

    private static long Sum(long now, long duration) => now > long.MaxValue - duration ? long.MaxValue : now + duration;
}
