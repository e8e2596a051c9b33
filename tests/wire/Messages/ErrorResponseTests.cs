using System.Collections;
using Compat.Wire.Generator.Model;
using Compat.Wire.Tests.Schemas;

namespace Compat.Wire.Tests.Messages;

/// <summary>
/// Compares the generated error response and the names of a sample request with ErrorResponses.txt, for every API in every version. The table shows the
/// fields that differ from their defaults after encoding and decoding. UPDATE_SNAPSHOTS=1 rewrites it.
/// </summary>
public class ErrorResponseTests
{
    private const ErrorCode Error = ErrorCode.PolicyViolation;

    [Fact]
    public void Every_request_fails_and_names_its_resources_as_the_table_says()
    {
        string[] rows = [.. SchemaPages.All.Where(page => page.Api is not null).OrderBy(page => page.Api!.Key).SelectMany(RowsOf)];
        string path = Path.Combine(Paths.Repository, "tests", "wire", "Messages", "ErrorResponses.txt");
        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOTS") == "1")
        {
            File.WriteAllLines(path, rows);
        }

        Assert.Equal(File.ReadAllLines(path), rows);
    }

    private static IEnumerable<string> RowsOf(PageSchema page)
    {
        VersionRange versions = page.Api!.Versions;
        return Enumerable.Range(versions.Low, versions.High - versions.Low + 1)
            .GroupBy(version => Describe(page.Api.Name, (short)version))
            .Select(same => $"{page.Api.Name} {new VersionRange(same.First(), same.Last())}: {same.Key}");
    }

    private static string Describe(string api, short version)
    {
        MessageSchema requestSchema = SchemaPages.Message($"{api}Request");
        MessageSchema responseSchema = SchemaPages.Message($"{api}Response");
        var request = (IRequest)Sample(MessageCodec.Of(requestSchema).Type, requestSchema, requestSchema.Fields, version);

        byte[] encoded = MessageCodec.Encode(request.ErrorResponse(version, Error, "message"), version);
        var response = (IResponse)MessageCodec.Of(responseSchema).Decode(encoded, version, out _);
        var names = new RequestNames(request, version, _ => "(by id)");

        // These versions have no place for an error of the whole request.
        Assert.True(response.HasError(Error) || (api, version) is ("DescribeLogDirs", < 3), $"{api} v{version} loses its error.");
        return Changes(response, responseSchema, responseSchema.Fields)
            + Names("topics", names.Topics) + Names("groups", names.Groups) + Names("transactions", names.TransactionalIds);
    }

    private static string Names(string kind, List<string> names) => names.Count == 0 ? "" : $" | {kind} {string.Join(", ", names.Distinct())}";

    // Each list has two equal elements, each string is its field's name, and each number is 7.
    private static object Sample(Type type, MessageSchema message, EquatableArray<FieldSchema> fields, short version)
    {
        object sample = Activator.CreateInstance(type)!;
        foreach (FieldSchema field in fields.Where(field => field.Versions.Contains(version) && field.Type is not (FieldType.Bytes or FieldType.Records)))
        {
            Type property = type.GetProperty(field.Name)!.PropertyType;
            Type element = field.IsArray ? property.GenericTypeArguments[0] : property;
            object value = field.Type switch
            {
                FieldType.Struct => Sample(element, message, message.StructOf(field)!.Fields, version),
                FieldType.String => field.Name,
                FieldType.Uuid => Uuid.One,
                FieldType.Bool => false,
                _ => Convert.ChangeType(7, element, provider: null),
            };
            if (field.IsArray)
            {
                var list = (IList)Activator.CreateInstance(property)!;
                list.Add(value);
                list.Add(value);
                value = list;
            }

            type.GetProperty(field.Name)!.SetValue(sample, value);
        }

        return sample;
    }

    private static string Changes(object value, MessageSchema message, EquatableArray<FieldSchema> fields)
    {
        object defaults = Activator.CreateInstance(value.GetType())!;
        return string.Join(' ', fields.Where(field => Text(value, field) != Text(defaults, field)).Select(field => $"{field.Name}={Text(value, field)}"));

        string Text(object owner, FieldSchema field) => owner.GetType().GetProperty(field.Name)!.GetValue(owner) switch
        {
            null or RecordsPayload { IsNull: true } => "null",
            RecordsPayload => "empty",
            Uuid id when id == Uuid.One => "id",
            Error => "error",
            IList list => $"{list.Count}x[{string.Join(", ", list.Cast<object>().Select(entry => Changes(entry, message, message.StructOf(field)!.Fields)).Distinct())}]",
            { } other => FormattableString.Invariant($"{other}"),
        };
    }
}
