using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;
using Result = Compat.Wire.Messages.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeUserScramCredentials: the users with SCRAM credentials in the metadata log. No user, or null, means all.
/// </summary>
internal sealed class DescribeUserScramCredentialsHandler(Func<MetadataImage> image)
    : ApiHandler<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>(DescribeUserScramCredentialsRequest.UpToV0)
{
    public override ValueTask<DescribeUserScramCredentialsResponse?> HandleAsync(DescribeUserScramCredentialsRequest request, RequestContext context)
    {
        ILookup<string, UserScramCredentialRecord> stored = FindCredentials(request, image().Retained).ToLookup(credential => credential.Name);
        IEnumerable<Result> results = request.Users is { Count: > 0 } users
            ? users.GroupBy(user => user.Name, (name, same) => Describe(name, isNamedTwice: same.Count() > 1, stored))
            : stored.Select(user => Describe(user.Key, isNamedTwice: false, stored));
        return ValueTask.FromResult<DescribeUserScramCredentialsResponse?>(new() { ErrorMessage = "", Results = [.. results] });
    }

    private static IEnumerable<UserScramCredentialRecord> FindCredentials(DescribeUserScramCredentialsRequest request, RetainedRecordsImage retained)
    {
        if (request.Users is not { Count: > 0 } users)
        {
            return retained.Of<UserScramCredentialRecord>();
        }

        ScramHash[] hashes = [ScramHash.Sha256, ScramHash.Sha512];
        return users.SelectMany(user => hashes.Select(hash => retained.FindCredential(hash.Mechanism, user.Name))).OfType<UserScramCredentialRecord>();
    }

    private static Result Describe(string name, bool isNamedTwice, ILookup<string, UserScramCredentialRecord> stored) =>
        isNamedTwice ? new() { User = name, ErrorCode = ErrorCode.DuplicateResource, ErrorMessage = $"The request names the user {name} twice." }
        : !stored.Contains(name) ? new() { User = name, ErrorCode = ErrorCode.ResourceNotFound, ErrorMessage = $"The user {name} has no SCRAM credentials." }
        : new() { User = name, CredentialInfos = [.. stored[name].Select(credential => new DescribeUserScramCredentialsResponse.CredentialInfo { Mechanism = credential.Mechanism, Iterations = credential.Iterations })] };
}
