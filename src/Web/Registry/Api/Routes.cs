using System.Text.Json;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using Compat.Web.Routing;

namespace Compat.Web.Registry.Api;

/// <summary>The paths of Confluent's API, and the decision behind each.</summary>
internal static class Routes
{
    /// <summary>The release of Confluent's registry whose API this is. Tools choose features by it.</summary>
    private const string ApiVersion = "8.3.1";

    public static RouteTable<Route<Handler>> Create(string clusterId) => new(
    [
        new("GET", "/", Root),
        new("POST", "/", Root),
        new("GET", "/subjects", ListSubjects),
        new("POST", "/subjects/{subject}", LookUp),
        new("DELETE", "/subjects/{subject}", DeleteSubject),
        new("GET", "/subjects/{subject}/metadata", GetWithMetadata),
        new("GET", "/subjects/{subject}/versions", ListVersions),
        new("POST", "/subjects/{subject}/versions", Register),
        new("GET", "/subjects/{subject}/versions/{version}", GetVersion),
        new("DELETE", "/subjects/{subject}/versions/{version}", DeleteVersion),
        new("GET", "/subjects/{subject}/versions/{version}/schema", GetTextOfVersion),
        new("GET", "/subjects/{subject}/versions/{version}/referencedby", ListReferrers),
        new("GET", "/schemas", ListSchemas),
        new("GET", "/schemas/types", _ => Fixed("""["JSON","PROTOBUF","AVRO"]"""u8)),
        new("GET", "/schemas/ids/{id}", GetById),
        new("GET", "/schemas/ids/{id}/schema", GetTextOfId),
        new("GET", "/schemas/ids/{id}/subjects", ListUsesOfId),
        new("GET", "/schemas/ids/{id}/versions", ListUsesOfId),
        new("GET", "/schemas/guids/{guid}", GetByGuid),
        new("GET", "/schemas/guids/{guid}/ids", ListIdsOfGuid),
        new("POST", "/compatibility/subjects/{subject}/versions", CheckCompatibility),
        new("POST", "/compatibility/subjects/{subject}/versions/{version}", CheckCompatibility),
        new("GET", "/config", GetConfig),
        new("PUT", "/config", UpdateConfig),
        new("DELETE", "/config", DeleteConfig),
        new("GET", "/config/{subject}", GetConfig),
        new("PUT", "/config/{subject}", UpdateConfig),
        new("DELETE", "/config/{subject}", DeleteConfig),
        new("GET", "/mode", GetMode),
        new("PUT", "/mode", SetMode),
        new("DELETE", "/mode", DeleteMode),
        new("GET", "/mode/{subject}", GetMode),
        new("PUT", "/mode/{subject}", SetMode),
        new("DELETE", "/mode/{subject}", DeleteMode),
        new("GET", "/contexts", ListContexts),
        new("DELETE", "/contexts/{context}", DeleteContext),
        new("GET", "/associations/subjects/{subject}", ListAssociations),
        new("GET", "/associations/resources/{id}", ListAssociations),
        new("GET", "/associations/resources/{namespace}/{name}", ListAssociations),
        new("GET", "/v1/metadata/id", _ => ClusterId(clusterId)),
        new("GET", "/v1/metadata/version", GetApiVersion),
        new("GET", "/v1/metadata/deployment", _ => Fixed("""{"attributes":[]}"""u8)),
    ]);

    private static Operation Fixed(ReadOnlySpan<byte> json) => new(Reply.Raw(json.ToArray()), null, mayWrite: false);

    private static Operation Fixed(Action<JsonBuffer> write) => new(Reply.Json(write), null, mayWrite: false);

    private static Operation Query(Func<RegistryCall, Reply> run) => new(null, run, mayWrite: false);

    private static Operation Decision(Func<RegistryCall, Reply> run) => new(null, run, mayWrite: true);

    private static Operation Root(ApiRequest request) => Fixed("{}"u8);

    private static Operation ClusterId(string id) => Fixed(json =>
    {
        json.Open('{').Name("scope").Open('{').Name("path").Raw("[]"u8);
        json.Name("clusters").Open('{').Member("kafka-cluster", id).Member("schema-registry-cluster", "schema-registry").Close('}');
        json.Close('}').Close('}');
    });

    private static Operation GetApiVersion(ApiRequest request) =>
        Fixed(json => json.Open('{').Member("version", ApiVersion).Member("commitId", "compat").Close('}'));

    /// <summary>Serializers ask for associations before anything else. Without one they use the topic's name.</summary>
    private static Operation ListAssociations(ApiRequest request) => Fixed("[]"u8);

    private static Operation ListContexts(ApiRequest request) =>
        Query(call => Reply.Names(call.ListContexts(request.Text("contextPrefix") ?? "", request.Page)));

    private static Operation GetTextOfVersion(ApiRequest request) => Query(call => Reply.Raw(FindVersion(call, request).Text));

    private static Operation GetTextOfId(ApiRequest request) => Query(call => Reply.Raw(FindById(call, request).Text));

    private static Operation Register(ApiRequest request)
    {
        SchemaRequest schema = request.Schema();
        return Decision(call => Reply.Schema(
            call.Register(request.Subject(), schema, request.Flag("force")).InFormat(call, request.Format), SchemaMembers.Id | SchemaMembers.Version));
    }

    private static Operation LookUp(ApiRequest request)
    {
        SchemaRequest schema = request.Schema();
        return Query(call => Reply.Schema(call.LookUp(request.Subject(), schema, request.IncludesDeleted).InFormat(call, request.Format), SchemaMembers.OfVersion));
    }

    private static Operation CheckCompatibility(ApiRequest request)
    {
        SchemaRequest schema = request.Schema();
        int version = request.Path.Length > 4 ? request.Version(segment: 4) : 0;
        bool verbose = request.Flag("verbose");
        return Query(call =>
        {
            IReadOnlyList<string> reasons = call.CheckCompatibility(request.Subject(segment: 2), version, schema, verbose);
            return Reply.Json(json =>
            {
                json.Open('{').Member("is_compatible", reasons.Count == 0);
                (verbose ? json.Name("messages").Values(reasons) : json).Close('}');
            });
        });
    }

    private static FoundSchema FindVersion(RegistryCall call, ApiRequest request) =>
        call.GetVersion(request.Subject(), request.Version(), request.IncludesDeleted).InFormat(call, request.Format);

    private static Operation GetVersion(ApiRequest request) =>
        Query(call => Reply.Schema(FindVersion(call, request).WithReferenceFormat(request.Text("referenceFormat"), changesGuid: true), SchemaMembers.OfVersion));

    private static Operation GetWithMetadata(ApiRequest request) => Query(call => Reply.Schema(
        call.GetLatestWithMetadata(request.Subject(), request.Texts("key"), request.Texts("value"), request.IncludesDeleted).InFormat(call, request.Format),
        SchemaMembers.OfVersion));

    private static string SubjectHint(ApiRequest request) => request.Qualify(request.Text("subject") ?? "");

    private static FoundSchema FindById(RegistryCall call, ApiRequest request) => call.GetById(request.Id(), SubjectHint(request)).InFormat(call, request.Format);

    private static Operation GetById(ApiRequest request) => Query(call => Reply.Schema(
        FindById(call, request).WithReferenceFormat(request.Text("referenceFormat"), changesGuid: false),
        SchemaMembers.Subject | SchemaMembers.Version | (request.Flag("fetchMaxId") ? SchemaMembers.MaxId : SchemaMembers.None)));

    private static Operation GetByGuid(ApiRequest request) =>
        Query(call => Reply.Schema(call.GetByGuid(request.Path[2]).InFormat(call, request.Format), SchemaMembers.None));

    private static Operation ListIdsOfGuid(ApiRequest request) => Query(call => Objects(
        call.ListByGuid(request.Path[2]),
        (json, use) => json.Open('{').Member("context", SubjectNames.NameOfContext(SubjectNames.ContextOf(use.Subject))).Member("id", use.Id).Close('}')));

    private static Operation ListUsesOfId(ApiRequest request) => Query(call => Objects(
        call.ListUsesOfId(request.Id(), SubjectHint(request), request.Deleted, request.Page),
        request.Path[3] == "subjects"
            ? (json, use) => json.Value(use.Subject)
            : (json, use) => json.Open('{').Member("subject", use.Subject).Member("version", use.Version).Close('}')));

    private static Operation ListSchemas(ApiRequest request) => Query(call => Objects(
        call.ListSchemas(
            request.Qualify(request.Text("subjectPrefix") ?? ""), request.Deleted, request.Flag("latestOnly"), request.Flag("aliases"), request.Text("ruleType") ?? "", request.Page),
        (json, schema) => Reply.WriteSchema(json, schema, SchemaMembers.OfVersion)));

    private static Reply Objects(List<FoundSchema> schemas, Action<JsonBuffer, FoundSchema> write) => Reply.List(schemas.Count, (json, i) => write(json, schemas[i]));

    private static Deleted DeletedOrOnly(ApiRequest request) => request.Flag("deletedOnly") ? Deleted.Only : request.Deleted;

    private static Operation ListSubjects(ApiRequest request) => Query(call => Reply.Names(call.ListSubjects(
        request.Qualify(request.Text("subjectPrefix") ?? (request.Context is null ? SubjectNames.AnyContext : "")), DeletedOrOnly(request), request.Page)));

    private static Operation ListVersions(ApiRequest request) =>
        Query(call => Reply.Numbers(call.ListVersions(request.Subject(), DeletedOrOnly(request), request.Flag("deletedAsNegative"), request.Page)));

    private static Operation ListReferrers(ApiRequest request) =>
        Query(call => Reply.Numbers(call.ListReferrers(request.Subject(), request.Version(), request.Deleted, request.Page)));

    private static Operation DeleteSubject(ApiRequest request) => Decision(call => Reply.Numbers(call.DeleteSubject(request.Subject(), request.Flag("permanent"))));

    private static Operation DeleteVersion(ApiRequest request) => Decision(call =>
    {
        int version = call.DeleteVersion(request.Subject(), request.Version(), request.Flag("permanent"));
        return Reply.Json(json => json.Value(version));
    });

    private static Operation DeleteContext(ApiRequest request) => Decision(call =>
    {
        call.DeleteContext(request.Context!);
        return Reply.NoContent();
    });

    private static Reply Config(SubjectConfig config, string levelName) => Reply.Json(json => config.Write(json, levelName));

    private static Operation GetConfig(ApiRequest request) => Query(call => Config(call.GetConfig(request.Subject(), request.Flag("defaultToGlobal")), SubjectConfig.StoredLevel));

    private static Operation UpdateConfig(ApiRequest request)
    {
        JsonElement body = request.Body();
        return Decision(call => Config(call.UpdateConfig(request.Subject(), body), SubjectConfig.RequestedLevel));
    }

    private static Operation DeleteConfig(ApiRequest request) => Decision(call => Config(call.DeleteConfig(request.Subject()), SubjectConfig.StoredLevel));

    private static Reply Mode(string? mode) => Reply.Json(json => json.Open('{').Member("mode", mode).Close('}'));

    private static Operation GetMode(ApiRequest request) => Query(call => Mode(call.GetMode(request.Subject(), request.Flag("defaultToGlobal"))));

    private static Operation SetMode(ApiRequest request)
    {
        // Null removes the mode. A request without the member is invalid.
        JsonElement body = request.Body();
        string? mode = body.TryGetProperty("mode", out _) ? body.Text("mode") : "";
        return Decision(call =>
        {
            call.SetMode(request.Subject(), mode, request.Flag("force"));
            return mode is null ? Reply.Raw("""{"mode":null}"""u8.ToArray()) : Mode(mode);
        });
    }

    private static Operation DeleteMode(ApiRequest request) => Decision(call => Mode(call.DeleteMode(request.Subject(), request.Flag("recursive"))));
}
