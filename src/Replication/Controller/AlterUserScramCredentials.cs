using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;
using Deletion = Compat.Wire.Messages.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
using Upsertion = Compat.Wire.Messages.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;

namespace Compat.Replication.Controller;

/// <summary>Decides AlterUserScramCredentials (KIP-554). A request may change each user only once. Only the keys that verify a password are stored.</summary>
internal static class AlterUserScramCredentials
{
    private const short NeededLevel = 11;

    public static Decision<AlterUserScramCredentialsResponse> Decide(ControllerTurn turn, AlterUserScramCredentialsRequest request)
    {
        HashSet<string> repeated = Duplicates.Of(request.Deletions.Select(deletion => deletion.Name).Concat(request.Upsertions.Select(upsertion => upsertion.Name)));
        HashSet<string> answered = [];
        List<MetadataRecord> records = [];
        AlterUserScramCredentialsResponse response = new();
        request.Deletions.ForEach(deletion => Alter(deletion.Name, Check(turn, deletion), () => RecordOf(deletion)));
        request.Upsertions.ForEach(upsertion => Alter(upsertion.Name, Check(turn, upsertion), () => RecordOf(upsertion)));
        return new Decision<AlterUserScramCredentialsResponse>(records, response);

        void Alter(string user, ApiError error, Func<MetadataRecord> record)
        {
            // As in Kafka, an error in a user's first entry takes precedence over the duplicate error.
            error = !error.IsError && repeated.Contains(user) ? new ApiError(ErrorCode.DuplicateResource, "A user credential cannot be altered twice in the same request") : error;
            if (!error.IsError)
            {
                records.Add(record());
            }

            if (answered.Add(user))
            {
                response.Results.Add(new() { User = user, ErrorCode = error.Code, ErrorMessage = error.Message });
            }
        }
    }

    private static ApiError Check(ControllerTurn turn, Deletion deletion) =>
        Check(turn, deletion.Name, deletion.Mechanism) is { IsError: true } error ? error
        : turn.Image.Retained.FindCredential(deletion.Mechanism, deletion.Name) is null ? new ApiError(ErrorCode.ResourceNotFound, "Attempt to delete a user credential that does not exist")
        : ApiError.None;

    private static ApiError Check(ControllerTurn turn, Upsertion upsertion) =>
        Check(turn, upsertion.Name, upsertion.Mechanism) is { IsError: true } error ? error
        : upsertion.Iterations < ScramHash.MinIterations ? new ApiError(ErrorCode.UnacceptableCredential, "Too few iterations")
        : upsertion.Iterations > ScramHash.MaxIterations ? new ApiError(ErrorCode.UnacceptableCredential, "Too many iterations")
        : ApiError.None;

    private static ApiError Check(ControllerTurn turn, string name, sbyte mechanism) =>
        turn.MetadataVersion.Level < NeededLevel ? new ApiError(ErrorCode.UnsupportedVersion, turn.MetadataVersion.DescribeTooOld("SCRAM", NeededLevel))
        : name.Length == 0 ? new ApiError(ErrorCode.UnacceptableCredential, "Username must not be empty")
        : ScramHash.Find(mechanism) is null ? new ApiError(ErrorCode.UnsupportedSaslMechanism, "Unknown SCRAM mechanism")
        : ApiError.None;

    private static MetadataRecord RecordOf(Deletion deletion) => new(new RemoveUserScramCredentialRecord { Name = deletion.Name, Mechanism = deletion.Mechanism }, 0);

    // Copies the bytes, because the request's memory is reused before the record is written.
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
}
