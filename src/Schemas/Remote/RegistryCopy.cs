using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using Compat.Schemas.Registry.Merging;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Schemas.Remote;

/// <summary>Answers a decoder's requests from a copy of <c>_schemas</c>. It needs no broker, and never loses a schema. It is thread-safe.</summary>
/// <param name="batches">The log.</param>
internal sealed class RegistryCopy(IEnumerable<RecordBatch> batches) : IRegistryConnection
{
    private const string SubjectParameter = "subject=";

    private static readonly RegistryOptions Options = new();
    private static readonly Page All = new(offset: 0, limit: 0);

    private readonly Lock _lock = new();
    private readonly SchemaSet _schemas = SchemaSet.Read(batches);
    private readonly SchemaCache _cache = new();

    public string Url => "this cluster";

    /// <summary>Replays the log's next batches. Returns false at the first one that would remove something, or that is malformed.</summary>
    public bool TryExtend(IEnumerable<RecordBatch> next)
    {
        lock (_lock)
        {
            foreach (RecordBatch batch in next)
            {
                if (!OnlyAdds(batch))
                {
                    return false;
                }

                _schemas.Apply(batch);
            }

            return true;
        }
    }

    public JsonDocument Send(string path, byte[]? body = null)
    {
        string[] target = path.Split('?', 2);
        string[] segments = Array.ConvertAll(target[0].Split('/')[1..], Uri.UnescapeDataString);
        string subject = target is [_, var query] ? SubjectIn(query) : "";
        lock (_lock)
        {
            try
            {
                var call = new RegistryCall(_schemas.State, Options, access: null, new SchemaWork(_cache));
                return JsonDocument.Parse(Answer(call, segments, subject).Written);
            }
            catch (RegistryException e)
            {
                throw new RegistryClientException(e.Message, e.Status, e.ErrorCode);
            }
        }
    }

    private static bool OnlyAdds(RecordBatch batch)
    {
        try
        {
            foreach (Record record in batch.Records())
            {
                if (record.IsValueNull)
                {
                    return false;
                }
            }

            return true;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    private static string SubjectIn(string query) =>
        Array.Find(query.Split('&'), parameter => parameter.StartsWith(SubjectParameter, StringComparison.Ordinal)) is { } found
            ? Uri.UnescapeDataString(found[SubjectParameter.Length..])
            : "";

    private static JsonBuffer Answer(RegistryCall call, string[] segments, string hint) => segments switch
    {
        ["schemas"] => Many(call.ListSchemas(prefix: "", Deleted.Excluded, latestOnly: true, withAliases: false, ruleType: "", All)),
        ["schemas", "ids", var id] => One(call.GetById(NumberOf(id), hint)),
        ["schemas", "ids", var id, "versions"] => Many(call.ListUsesOfId(NumberOf(id), hint, Deleted.Included, All)),
        ["schemas", "guids", var guid] => One(call.GetByGuid(guid)),
        ["subjects", var subject, "versions", "latest"] => One(call.GetVersion(subject, RegistryClient.Latest, includeDeleted: false)),
        ["subjects", var subject, "versions", var version] => One(call.GetVersion(subject, NumberOf(version), includeDeleted: true)),
        _ => throw new RegistryClientException("A copy of the registry only finds schemas.", status: 404),
    };

    private static int NumberOf(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static JsonBuffer One(FoundSchema schema) => OfflineRegistry.Write(new JsonBuffer(), schema);

    private static JsonBuffer Many(List<FoundSchema> schemas)
    {
        JsonBuffer json = new JsonBuffer().Open('[');
        schemas.ForEach(schema => OfflineRegistry.Write(json, schema));
        return json.Close(']');
    }
}
