using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the code that covers all pages: the API keys, the API catalog, the error codes and the reader of metadata records.</summary>
public static class CatalogEmitter
{
    /// <summary>Emits the enum of API keys.</summary>
    public static string EmitKeys(EquatableArray<ApiSchema> apis)
    {
        CodeWriter code = CodeWriter.Begin("Compat.Wire");
        code.Summary("The keys of the protocol's APIs.");
        code.Open("public enum ApiKey : short");
        foreach (ApiSchema api in apis.OrderBy(api => api.Key))
        {
            code.Summary(api.Summary.Length > 0 ? api.Summary : api.Name);
            code.Line($"{api.Name} = {api.Key},");
        }

        code.Close();
        return code.ToString();
    }

    /// <summary>Emits the rows of the catalog.</summary>
    public static string EmitCatalog(EquatableArray<ApiSchema> apis)
    {
        CodeWriter code = CodeWriter.Begin("Compat.Wire");
        code.Line();
        code.Open("public static partial class ApiCatalog");
        code.Open("private static ApiInfo[] CreateRows() =>", "[");
        foreach (ApiSchema api in apis.OrderBy(api => api.Key))
        {
            string listeners = (api.OnBroker, api.OnController) switch
            {
                (true, true) => "ApiListeners.Broker | ApiListeners.Controller",
                (true, false) => "ApiListeners.Broker",
                _ => "ApiListeners.Controller",
            };
            string permissions = string.Join(", ", api.Permissions.Select(each => $"new(AclOperation.{each.Operation}, AclResourceType.{each.Resource})"));
            code.Line($"new ApiInfo(ApiKey.{api.Name}, {api.Versions.Low}, {api.Versions.High}, {api.Versions.Low}, {First(api.RequestFlexible)}, {First(api.ResponseFlexible)}, {Literal(api.IsLatestUnstable)}, {listeners}, {Literal(api.IsForwarded)}, [{permissions}]) {{ FirstCurrentVersion = {api.CurrentFrom} }},");
        }

        code.Close("];");
        code.Close();
        return code.ToString();
    }

    /// <summary>Emits the reader that chooses a metadata record's class by its type.</summary>
    public static string EmitMetadataRecords(EquatableArray<MessageSchema> records)
    {
        CodeWriter code = CodeWriter.Begin("Compat.Wire.Messages");
        code.Summary("The records of the metadata log by their type.");
        code.Open("public static class MetadataRecords");
        code.Line("/// <summary>Reads the record of a type in a version.</summary>");
        code.Line("/// <exception cref=\"WireFormatException\">The type or the version is not known, or the bytes are not a record.</exception>");
        code.Open("public static IMetadataRecord Read(short type, ref WireReader reader, short version) => type switch");
        foreach (MessageSchema record in records.OrderBy(record => record.Key))
        {
            code.Line($"{record.Name}.RecordType => {record.Name}.Read(ref reader, version),");
        }

        code.Line("_ => throw new WireFormatException($\"{type} is not the type of a metadata record.\"),");
        code.Close("};");
        code.Close();
        return code.ToString();
    }

    /// <summary>Emits the enum of error codes, with their messages and retriability.</summary>
    public static string EmitErrors(EquatableArray<ErrorSchema> errors)
    {
        CodeWriter code = CodeWriter.Begin("Compat.Wire");
        code.Summary("The error codes of the protocol.");
        code.Open("public enum ErrorCode : short");
        foreach (ErrorSchema error in errors)
        {
            code.Summary(error.Message);
            code.Line($"{error.Name} = {error.Code},");
        }

        code.Close();
        code.Line();
        code.Open("public static partial class ErrorCodes");
        code.Summary("True when clients repeat a request that got this error.");
        IEnumerable<string> retriable = errors.Where(error => error.IsRetriable).Select(error => $"ErrorCode.{error.Name}");
        code.Line($"public static bool IsRetriable(this ErrorCode code) => {(retriable.Any() ? "code is " + string.Join(" or ", retriable) : "false")};");
        code.Summary("A sentence that explains the error.");
        code.Open("public static string Message(this ErrorCode code) => code switch");
        foreach (ErrorSchema error in errors)
        {
            code.Line($"ErrorCode.{error.Name} => {CodeWriter.Quote(error.Message)},");
        }

        code.Line("_ => $\"An error with the unknown code {(short)code}.\",");
        code.Close("};");
        code.Close();
        return code.ToString();
    }

    private static string Literal(bool value) => value ? "true" : "false";

    private static int First(VersionRange flexible) => flexible.IsEmpty ? VersionRange.Open : flexible.Low;
}
