using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Described = Compat.Wire.Messages.DescribeDelegationTokenResponse.DescribedDelegationToken;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeDelegationToken: returns the tokens that a named user owns, requested or may renew, with their passwords. A null list
/// selects all tokens, and an empty list none. v3 adds the requester (KIP-373).
/// </summary>
internal sealed class DescribeDelegationTokenHandler(Func<MetadataImage> image, DelegationTokenRules? rules)
    : ApiHandler<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>(DescribeDelegationTokenRequest.UpToV3)
{
    private const short RequesterVersion = 3;

    public override ValueTask<DescribeDelegationTokenResponse?> HandleAsync(DescribeDelegationTokenRequest request, RequestContext context)
    {
        DescribeDelegationTokenResponse response = new()
        {
            ErrorCode = !context.Connection.MayHaveTokens ? ErrorCode.DelegationTokenRequestNotAllowed
                : rules is null ? ErrorCode.DelegationTokenAuthDisabled
                : ErrorCode.None,
        };
        if (response.ErrorCode == ErrorCode.None)
        {
            HashSet<string>? asked = request.Owners?.Select(owner => $"{owner.PrincipalType}:{owner.PrincipalName}").ToHashSet();
            response.Tokens = [.. image().Retained.Of<DelegationTokenRecord>()
                .Where(token => asked is null || asked.Contains(token.Owner) || asked.Contains(token.Requester) || token.Renewers.Any(asked.Contains))
                .Select(token => Describe(token, namesRequester: context.ApiVersion >= RequesterVersion))];
        }

        return new(response);
    }

    private Described Describe(DelegationTokenRecord token, bool namesRequester)
    {
        (string ownerType, string owner) = Split(token.Owner);
        (string requesterType, string requester) = namesRequester ? Split(token.Requester) : ("", "");
        return new Described
        {
            PrincipalType = ownerType,
            PrincipalName = owner,
            TokenRequesterPrincipalType = requesterType,
            TokenRequesterPrincipalName = requester,
            IssueTimestamp = token.IssueTimestamp,
            ExpiryTimestamp = token.ExpirationTimestamp,
            MaxTimestamp = token.MaxTimestamp,
            TokenId = token.TokenId,
            Hmac = rules!.Sign(token.TokenId),
            Renewers = token.Renewers.ConvertAll(DescribeRenewer),
        };
    }

    private static DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer DescribeRenewer(string renewer)
    {
        (string type, string name) = Split(renewer);
        return new() { PrincipalType = type, PrincipalName = name };
    }

    private static (string Type, string Name) Split(string principal) =>
        principal.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon ? (principal[..colon], principal[(colon + 1)..]) : ("", principal);
}
