using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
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
        ILookup<string, UserScramCredentialRecord> stored = image().Retained.Of<UserScramCredentialRecord>().ToLookup(credential => credential.Name);
        IEnumerable<Result> results = request.Users is { Count: > 0 } users
            ? users.GroupBy(user => user.Name, (name, same) => Describe(name, isNamedTwice: same.Count() > 1, stored))
            : stored.Select(user => Describe(user.Key, isNamedTwice: false, stored));
        return ValueTask.FromResult<DescribeUserScramCredentialsResponse?>(new() { ErrorMessage = "", Results = [.. results] });
    }

    private static Result Describe(string name, bool isNamedTwice, ILookup<string, UserScramCredentialRecord> stored) =>
        isNamedTwice ? new() { User = name, ErrorCode = ErrorCode.DuplicateResource, ErrorMessage = $"The request names the user {name} twice." }
        : !stored.Contains(name) ? new() { User = name, ErrorCode = ErrorCode.ResourceNotFound, ErrorMessage = $"The user {name} has no SCRAM credentials." }
        : new() { User = name, CredentialInfos = [.. stored[name].Select(credential => new DescribeUserScramCredentialsResponse.CredentialInfo { Mechanism = credential.Mechanism, Iterations = credential.Iterations })] };
}
