using System.Net;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Change = Compat.Wire.Messages.AlterClientQuotasRequest.OpData;
using Entry = Compat.Wire.Messages.AlterClientQuotasRequest.EntryData;

namespace Compat.Replication.Controller;

/// <summary>Decides AlterClientQuotas (KIP-546).</summary>
internal static class AlterClientQuotas
{
    private const string Address = "ip";

    private static readonly string[] Whole = [QuotaNames.Writing, QuotaNames.Reading, QuotaNames.Connections];
    private static readonly string[] OfClients = [QuotaNames.Writing, QuotaNames.Reading, QuotaNames.ThreadTime, QuotaNames.TopicChanges];
    private static readonly string[] OfAddresses = [QuotaNames.Connections];

    public static Decision<AlterClientQuotasResponse> Decide(ControllerTurn turn, AlterClientQuotasRequest request)
    {
        List<MetadataRecord> records = [];
        AlterClientQuotasResponse response = new();
        foreach (Entry entry in request.Entries)
        {
            ApiError error = Check(entry);
            if (!error.IsError && !request.ValidateOnly)
            {
                records.AddRange(entry.Ops
                    .Select(change => RecordOf(entry, change))
                    .Where(quota => !quota.Remove || turn.Image.Retained.HasQuota(quota))
                    .Select(quota => new MetadataRecord(quota, 0)));
            }

            response.AddError(entry, error.Code, error.Message);
        }

        return new Decision<AlterClientQuotasResponse>(records, response);
    }

    public static ApiError Check(Entry entry)
    {
        if (entry.Entity.Count == 0)
        {
            return new ApiError(ErrorCode.InvalidRequest, "Invalid empty client quota entity");
        }

        foreach (AlterClientQuotasRequest.EntityData part in entry.Entity)
        {
            string? problem = part.EntityType is not ("user" or "client-id" or Address) ? $"Unhandled client quota entity type: {part.EntityType}"
                : part.EntityName is "" ? $"Empty {part.EntityType} not supported"
                : part.EntityType == Address && entry.Entity.Count > 1 ? "An ip entity cannot be combined with user or client-id"
                : part.EntityType == Address && part.EntityName is not null && !IPAddress.TryParse(part.EntityName, out _) ? $"{part.EntityName} is not a valid IP"
                : entry.Entity.Count(other => other.EntityType == part.EntityType) > 1 ? $"The entity type {part.EntityType} is specified twice"
                : null;
            if (problem is not null)
            {
                return new ApiError(ErrorCode.InvalidRequest, problem);
            }
        }

        string[] keys = entry.Entity[0].EntityType == Address ? OfAddresses : OfClients;
        return entry.Ops.Select(change => Check(change, keys)).FirstOrDefault(error => error.IsError, ApiError.None);
    }

    private static ApiError Check(Change change, string[] keys) =>
        !keys.Contains(change.Key) ? new ApiError(ErrorCode.InvalidRequest, $"Invalid configuration key {change.Key}")
        : change.Remove ? ApiError.None
        : !(change.Value > 0) ? new ApiError(ErrorCode.InvalidRequest, $"Quota {change.Key} must be greater than 0")
        : change.Key == QuotaNames.Connections && change.Value > int.MaxValue ? new ApiError(ErrorCode.InvalidRequest, $"Proposed value for {change.Key} is too large for an INT.")
        : Whole.Contains(change.Key) && change.Value != Math.Truncate(change.Value) ? new ApiError(ErrorCode.InvalidRequest, $"{change.Key} cannot be a fractional value.")
        : ApiError.None;

    private static ClientQuotaRecord RecordOf(Entry entry, Change change) => new()
    {
        Entity = entry.Entity.ConvertAll(part => new ClientQuotaRecord.EntityData { EntityType = part.EntityType, EntityName = part.EntityName }),
        Key = change.Key,
        Value = change.Remove ? 0 : change.Value,
        Remove = change.Remove,
    };
}
