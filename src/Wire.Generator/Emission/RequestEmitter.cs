using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the versions of a request that a handler must implement, and the method that lists the resources that the request names.</summary>
internal sealed class RequestEmitter(CodeWriter code, PageSchema page)
{
    private readonly MessageSchema _request = page.Request;

    public void Emit()
    {
        code.Line();
        code.Open($"public sealed partial class {_request.Name}");
        EmitVersions();
        code.Line();
        code.Block("void IRequest.AddNames(RequestNames names, short version)", () => EmitNames(new StructContext(_request), "this", depth: 0));
        code.Close();
    }

    // The member's name contains the latest stable version. A handler that names an older one no longer compiles.
    private void EmitVersions()
    {
        string type = $"ServedVersions<{_request.Name}, {page.Response.Name}>";
        int first = _request.Versions.Low;
        int latest = _request.IsLatestUnstable ? _request.Versions.High - 1 : _request.Versions.High;
        if (latest >= first)
        {
            code.Summary("All stable versions. A handler names this member to state that it implements them.");
            code.Line($"public static {type} UpToV{latest} => new({first}, {latest});");
        }

        if (latest > first)
        {
            code.Summary("Tells a handler of the previous version what to do.");
            code.Line($"[System.Obsolete(\"{page.Name}.kapi has version {latest}. Implement it in the handler, then name UpToV{latest}.\", error: true)]");
            code.Line($"public static {type} UpToV{latest - 1} => UpToV{latest};");
        }
    }

    private void EmitNames(StructContext context, string owner, int depth)
    {
        // Most structures have a topic's name in older versions and its id in newer ones. Both stand for one topic.
        FieldSchema? name = context.Fields.FirstOrDefault(field => field is { TypeName: "TopicName", IsArray: false });
        FieldSchema? id = context.Fields.FirstOrDefault(field => field is { TypeName: "TopicId", IsArray: false });
        if (id is not null)
        {
            code.Line($"names.AddTopic({(name is null ? "null" : $"{owner}.{name.Name}")}, {owner}.{id.Name});");
        }

        foreach (FieldSchema field in context.Fields.Where(field => HasNames(field) && field != id && (id is null || field != name)))
        {
            string value = $"{owner}.{field.Name}";
            string? inVersion = context.Condition(field.Versions);
            string? condition = field.Nullable.IsEmpty ? inVersion : $"{value} is not null{(inVersion is null ? "" : " && " + inVersion)}";
            code.When(condition, () =>
            {
                if (field.IsArray)
                {
                    code.Block($"foreach (var item{depth} in {value})", () => EmitName(field, $"item{depth}", depth + 1));
                }
                else
                {
                    EmitName(field, value, depth);
                }
            });
        }
    }

    private void EmitName(FieldSchema field, string value, int depth)
    {
        if (_request.StructOf(field) is { } inner)
        {
            EmitNames(new StructContext(_request, inner), value, depth);
        }
        else
        {
            code.Line(field.TypeName == "TopicId" ? $"names.AddTopic(null, {value});" : $"names.{ListOf(field)}.Add({value});");
        }
    }

    private bool HasNames(FieldSchema field) => !field.ErrorMarks.IsSecondary && (_request.StructOf(field)?.Fields.Any(HasNames) ?? ListOf(field) is not null);

    private static string? ListOf(FieldSchema field) => field.TypeName switch
    {
        "TopicName" or "TopicId" => "Topics",
        "GroupId" => "Groups",
        "TransactionalId" => "TransactionalIds",
        _ => null,
    };
}
