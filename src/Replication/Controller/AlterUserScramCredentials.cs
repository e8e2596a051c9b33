using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;
using Deletion = Compat.Wire.Messages.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
using Result = Compat.Wire.Messages.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
using Upsertion = Compat.Wire.Messages.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides AlterUserScramCredentials (KIP-554): each user changes once in a request, or not at all. Of a password only the keys are kept by which it can
/// be checked.
/// </summary>
internal static class AlterUserScramCredentials
{
    private const short NeededLevel = 11;

    public static Decision<AlterUserScramCredentialsResponse> Decide(ControllerTurn turn, AlterUserScramCredentialsRequest request)
    {
        IEnumerable<(string User, ApiError Error, Func<MetadataRecord> Record)> changes = request.Deletions
            .Select(deletion => (deletion.Name, Check(turn, deletion), (Func<MetadataRecord>)(() => RecordOf(deletion))))
            .Concat(request.Upsertions.Select(upsertion => (upsertion.Name, Check(turn, upsertion), (Func<MetadataRecord>)(() => RecordOf(upsertion)))));
        List<MetadataRecord> records = [];
        List<Result> results = [];
        foreach (IGrouping<string, (string User, ApiError Error, Func<MetadataRecord> Record)> ofUser in changes.GroupBy(change => change.User))
        {
            // As in Kafka, the fault of a user's first entry is reported before its repetition.
            (string user, ApiError error, Func<MetadataRecord> record) = ofUser.First();
            if (!error.IsError && ofUser.Count() > 1)
            {
                error = new ApiError(ErrorCode.DuplicateResource, "A user credential cannot be altered twice in the same request");
            }

            if (!error.IsError)
            {
                records.Add(record());
            }

            results.Add(Answer(user, error));
        }

        return new Decision<AlterUserScramCredentialsResponse>(records, new AlterUserScramCredentialsResponse { Results = results });
    }

    private static IEnumerable<string> NamesIn(AlterUserScramCredentialsRequest request) =>
        request.Deletions.Select(deletion => deletion.Name).Concat(request.Upsertions.Select(upsertion => upsertion.Name));

    private static ApiError Check(ControllerTurn turn, Deletion deletion) =>
        Check(turn, deletion.Name, deletion.Mechanism) is { IsError: true } error ? error
        : turn.Image.Retained.FindCredential(deletion.Mechanism, deletion.Name) is null ? new ApiError(ErrorCode.ResourceNotFound, "Attempt to delete a user credential that does not exist")
        : ApiError.None;

    private static ApiError Check(ControllerTurn turn, Upsertion upsertion) =>
        Check(turn, upsertion.Name, upsertion.Mechanism) is { IsError: true } error ? error
        : upsertion.Iterations < ScramHash.LeastIterations ? new ApiError(ErrorCode.UnacceptableCredential, "Too few iterations")
        : upsertion.Iterations > ScramHash.MostIterations ? new ApiError(ErrorCode.UnacceptableCredential, "Too many iterations")
        : ApiError.None;

    private static ApiError Check(ControllerTurn turn, string name, sbyte mechanism) =>
        turn.MetadataVersion.Level < NeededLevel ? new ApiError(ErrorCode.UnsupportedVersion, turn.MetadataVersion.DescribeTooOld("SCRAM", NeededLevel))
        : name.Length == 0 ? new ApiError(ErrorCode.UnacceptableCredential, "Username must not be empty")
        : ScramHash.Find(mechanism) is null ? new ApiError(ErrorCode.UnsupportedSaslMechanism, "Unknown SCRAM mechanism")
        : ApiError.None;

    private static MetadataRecord RecordOf(Deletion deletion) => new(new RemoveUserScramCredentialRecord { Name = deletion.Name, Mechanism = deletion.Mechanism }, 0);

    // The request's bytes are gone when the record is written.
    private static MetadataRecord RecordOf(Upsertion upsertion)
    {
        ScramHash hash = ScramHash.Find(upsertion.Mechanism)!;
        bool hasKeys = upsertion.StoredKey.Length == hash.Bytes && upsertion.ServerKey.Length == hash.Bytes;
        var credential = new UserScramCredentialRecord
        {
            Name = upsertion.Name,
            Mechanism = upsertion.Mechanism,
            Salt = upsertion.Salt.ToArray(),
            StoredKey = hasKeys ? upsertion.StoredKey.ToArray() : hash.StoredKey(upsertion.SaltedPassword.Span),
            ServerKey = hasKeys ? upsertion.ServerKey.ToArray() : hash.ServerKey(upsertion.SaltedPassword.Span),
            Iterations = upsertion.Iterations,
        };
        return new MetadataRecord(credential, 0);
    }

    private static Result Answer(string name, ApiError error) => new() { User = name, ErrorCode = error.Code, ErrorMessage = error.Message };
}
