using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Component = Compat.Wire.Messages.DescribeClientQuotasRequest.ComponentData;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeClientQuotas: the quotas in the metadata log. v0 and v1 differ in their encoding only.
/// </summary>
internal sealed class DescribeClientQuotasHandler(Func<MetadataImage> image)
    : ApiHandler<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(DescribeClientQuotasRequest.UpToV1)
{
    private const sbyte Exact = 0;
    private const sbyte Default = 1;
    private const sbyte Any = 2;
    private const string Address = "ip";

    private static readonly string[] EntityTypes = ["user", "client-id", Address];

    public override ValueTask<DescribeClientQuotasResponse?> HandleAsync(DescribeClientQuotasRequest request, RequestContext context)
    {
        (ErrorCode code, string? problem) = Check(request.Components);
        return ValueTask.FromResult<DescribeClientQuotasResponse?>(code == ErrorCode.None
            ? new() { ErrorMessage = "", Entries = [.. Find(request)] }
            : new() { ErrorCode = code, ErrorMessage = problem, Entries = null });
    }

    private static (ErrorCode Code, string? Problem) Check(List<Component> components)
    {
        HashSet<string> types = new(StringComparer.Ordinal);
        foreach (Component component in components)
        {
            string? problem =
                !types.Add(component.EntityType) ? $"The entity type {component.EntityType} is in the filter twice."
                : component.MatchType is < Exact or > Any ? $"The match type {component.MatchType} does not exist."
                : component.MatchType == Exact && component.Match is null ? "An exact match needs a name."
                : component.MatchType != Exact && component.Match is not null ? "Only an exact match may have a name."
                : null;
            if (problem is not null)
            {
                return (ErrorCode.InvalidRequest, problem);
            }

            if (!EntityTypes.Contains(component.EntityType))
            {
                return (ErrorCode.UnsupportedVersion, $"The entity type {component.EntityType} does not exist.");
            }
        }

        return types.Contains(Address) && types.Count > 1 ? (ErrorCode.InvalidRequest, "Quotas of an address have neither user nor client id.") : default;
    }

    private IEnumerable<DescribeClientQuotasResponse.EntryData> Find(DescribeClientQuotasRequest request) =>
        from quota in image().Retained.Of<ClientQuotaRecord>()
        where (!request.Strict || quota.Entity.Count == request.Components.Count) && request.Components.TrueForAll(component => Matches(quota, component))
        let entity = quota.Entity.OrderBy(part => part.EntityType, StringComparer.Ordinal).ToArray()
        group quota by string.Join('\0', entity.Select(part => $"{part.EntityType}\u0001{part.EntityName ?? "\u0002"}")) into quotas
        select new DescribeClientQuotasResponse.EntryData
        {
            Entity = quotas.First().Entity.ConvertAll(part => new DescribeClientQuotasResponse.EntityData { EntityType = part.EntityType, EntityName = part.EntityName }),
            Values = [.. quotas.Select(quota => new DescribeClientQuotasResponse.ValueData { Key = quota.Key, Value = quota.Value })],
        };

    private static bool Matches(ClientQuotaRecord quota, Component component) =>
        quota.Entity.Exists(part => part.EntityType == component.EntityType && component.MatchType switch
        {
            Exact => part.EntityName == component.Match,
            Default => part.EntityName is null,
            _ => true,
        });
}
