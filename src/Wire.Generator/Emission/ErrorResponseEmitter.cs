using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>
/// Emits the response that fails a whole request, and the methods that fail one entry. The error goes to the outermost level that has an error code.
/// Levels above it mirror the request's entries.
/// </summary>
internal sealed class ErrorResponseEmitter(CodeWriter code, PageSchema page)
{
    private const string Parameters = "ErrorCode error, string? message";

    private readonly StructContext _request = new(page.Request);
    private readonly StructContext _response = new(page.Response);

    // Two lists can share their structures, and then need only one method.
    private readonly HashSet<(string Owner, string Source)> _emitted = [];

    public void Emit()
    {
        ErrorShape shape = ErrorShape.Of(page, unknown: []);
        string response = _response.ClassName;
        code.Line();
        code.Open($"public sealed partial class {_request.ClassName}");
        code.Line($"IResponse IRequest.ErrorResponse(short version, {Parameters}) => ErrorResponse(version, error, message);");
        code.Summary("The response that fails the whole request.");
        code.Block($"public {response} ErrorResponse(short version, {Parameters} = null)", () => EmitResponse(shape));
        if (shape.Lists.Count > 0)
        {
            code.Summary("Adds a failed entry to the response for each entry of the request, and returns the response.");
            code.Open($"public {response} AddErrors({response} response, {Parameters} = null)");
            EmitLists(shape.Lists, "response", "this");
            code.Line("return response;");
            code.Close();
        }

        code.Close();
        EmitEntryMethods(shape, owner: null);
    }

    private void EmitResponse(ErrorShape shape)
    {
        code.Line($"{_response.ClassName} response = new();");
        string? hasError = shape.Error is null ? "false" : _response.Condition(shape.Error.Versions);
        if (hasError != "false")
        {
            code.When(hasError, () => EmitValues(shape, "response", "this"));
        }

        if (hasError is not null && shape.Lists.Count > 0)
        {
            code.When(hasError == "false" ? null : $"!({hasError})", () => code.Line("AddErrors(response, error, message);"));
        }

        code.Line("return response;");
    }

    private void EmitEntryMethods(ErrorShape shape, StructSchema? owner)
    {
        foreach (MirroredList list in shape.Lists)
        {
            string source = _request.ElementType(list.Source);
            if (!_emitted.Add((owner?.Name ?? "", source)))
            {
                continue;
            }

            code.Line();
            code.Open($"public sealed partial class {_response.ClassName}{(owner is null ? $" : IEntryResponse<{source}>" : "")}");
            if (owner is null)
            {
                EmitEntryMethod(list, source);
            }
            else
            {
                code.Block($"public sealed partial class {owner.ClassName}", () => EmitEntryMethod(list, source));
            }

            code.Close();
            EmitEntryMethods(list.Entry, _response.StructOf(list.Target));
        }
    }

    private void EmitEntryMethod(MirroredList list, string source)
    {
        code.Line($"/// <summary>Adds a failed entry to {list.Target.Name} for an entry of the request's {list.Source.Name}.</summary>");
        code.Open($"public void AddError({source} source, {Parameters} = null)");
        code.Line($"{_response.ElementType(list.Target)} entry = new();");
        EmitValues(list.Entry, "entry", "source");

        // Below an error code, only marked lists are mirrored: they are part of the entry's identity.
        EmitLists([.. list.Entry.Lists.Where(inner => list.Entry.Error is null || inner.Target.ErrorMarks.From is not null)], "entry", "source");
        code.Line($"{(list.Target.Nullable.IsEmpty ? list.Target.Name : $"({list.Target.Name} ??= new())")}.Add(entry);");
        code.Close();
    }

    private void EmitValues(ErrorShape shape, string target, string source)
    {
        foreach ((FieldSchema field, FieldSchema? from) in shape.Copies)
        {
            bool mayBeNull = from is null || field.Nullable.Contains(from.Nullable.And(field.Versions));
            code.Line($"{target}.{field.Name} = {(from is null ? source : $"{source}.{from.Name}")}{(mayBeNull ? "" : " ?? \"\"")};");
        }

        foreach (FieldSchema field in shape.Fields)
        {
            // A message is left out if a version with the error code could not be written with it.
            bool takesMessage = field.Name == "ErrorMessage" && shape.Error is { } error && (field.IsIgnorable || field.Versions.Contains(error.Versions));
            string? value = field == shape.Error ? "error"
                : takesMessage ? "message"
                // Clients read the length of the records without checking for null.
                : field.Type == FieldType.Records ? "RecordsPayload.Empty"
                : field.ErrorMarks.Value;
            if (value is not null)
            {
                code.Line($"{target}.{field.Name} = {value};");
            }
        }
    }

    private void EmitLists(IReadOnlyList<MirroredList> lists, string target, string source)
    {
        foreach (MirroredList list in lists)
        {
            EmitLoop(list.Path, 0, target, source);
        }

        foreach (MirroredList list in lists.Where(list => list.Target.ErrorMarks.IsDistinct).GroupBy(list => list.Target).Select(same => same.First()))
        {
            string entries = $"{target}.{list.Target.Name}";
            string key = string.Join(", ", list.Entry.Copies.Select(copy => $"each.{copy.Target.Name}"));
            code.Line($"{entries} = [.. System.Linq.Enumerable.DistinctBy({entries}, each => ({key}))];");
        }
    }

    private void EmitLoop(IReadOnlyList<FieldSchema> path, int depth, string target, string source)
    {
        if (depth == path.Count)
        {
            code.Line($"{target}.AddError({source}, error, message);");
            return;
        }

        string list = $"{source}.{path[depth].Name}{(path[depth].Nullable.IsEmpty ? "" : " ?? []")}";
        code.Block($"foreach (var item{depth} in {list})", () => EmitLoop(path, depth + 1, target, $"item{depth}"));
    }
}
