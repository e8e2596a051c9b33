using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using Compat.Schemas.Registry.Merging;

namespace Compat.Schemas.Remote;

/// <summary>
/// Runs the registry's decisions on a copy of <c>_schemas</c>, for a broker that serves no client yet. It registers, looks up and gets
/// the versions of subjects. One thread at a time may use it.
/// </summary>
public sealed class OfflineRegistry(SchemaSet schemas, RegistryOptions options) : IRegistryConnection
{
    private readonly SchemaCache _cache = new();

    // A caller that registers an older version again encodes with that one, so it counts as the latest here.
    private readonly Dictionary<string, int> _registered = [];

    /// <summary>The records that the registrations have produced. The caller appends them to the topic.</summary>
    public List<RegistryRecord> Records { get; } = [];

    /// <inheritdoc/>
    public string Url => "the built-in registry";

    /// <inheritdoc/>
    public JsonDocument Send(string path, byte[]? body = null)
    {
        string[] segments = Array.ConvertAll(path.Split('?')[0].Split('/')[1..], Uri.UnescapeDataString);
        using JsonDocument? json = body is null ? null : JsonDocument.Parse(body);
        FoundSchema found = Run(segments, json is null ? null : new SchemaRequest(json.RootElement));
        return JsonDocument.Parse(Write(new JsonBuffer(), found).Written);
    }

    /// <summary>Writes the members of a response that a <see cref="RegistryClient"/> needs.</summary>
    internal static JsonBuffer Write(JsonBuffer reply, FoundSchema found)
    {
        reply.Open('{').Member("subject", found.Subject).Member("version", found.Version);
        reply.Member("id", found.Id).Member("schemaType", found.Content.Type).Name("schema").Value(found.Text);
        SchemaReference.Write(reply, found.References);
        return reply.Close('}');
    }

    private FoundSchema Run(string[] segments, SchemaRequest? request)
    {
        var work = new SchemaWork(_cache);
        while (true)
        {
            var call = new RegistryCall(schemas.State, options, access: null, work);
            try
            {
                FoundSchema found = Decide(call, segments, request);
                foreach (RegistryRecord record in call.Records)
                {
                    schemas.Apply(record);
                    Records.Add(record);
                }

                return found;
            }
            catch (SchemaWork.DeferredException)
            {
                work.Deferred!();
            }
            catch (RegistryException e)
            {
                throw new RegistryClientException(e.Message, e.Status, e.ErrorCode);
            }
        }
    }

    private FoundSchema Decide(RegistryCall call, string[] segments, SchemaRequest? request)
    {
        switch (segments)
        {
            case ["subjects", var subject, "versions"] when request is not null:
                FoundSchema found = call.Register(subject, request);
                _registered[subject] = found.Version;
                return found;
            case ["subjects", var subject] when request is not null:
                return call.LookUp(subject, request, includeDeleted: false);
            case ["subjects", var subject, "versions", "latest"]:
                return call.GetVersion(subject, _registered.GetValueOrDefault(subject, RegistryClient.Latest), includeDeleted: false);
            case ["subjects", var subject, "versions", var version]:
                return call.GetVersion(subject, int.Parse(version, CultureInfo.InvariantCulture), includeDeleted: true);
            default:
                throw new RegistryClientException("Schemas are found only by their subject here.", status: 404);
        }
    }
}
