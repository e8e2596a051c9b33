using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Parsing;

/// <summary>The result of resolving a page's names.</summary>
/// <param name="Page">The page, or null when something is wrong with it.</param>
/// <param name="Problems">The errors, including those from parsing.</param>
public sealed record ResolvedPage(PageSchema? Page, EquatableArray<Problem> Problems);

/// <summary>Looks up the types that a page's fields name, and checks that its fields fit together.</summary>
public static class PageResolver
{
    /// <summary>Resolves a page.</summary>
    /// <param name="parsed">The page as it was read.</param>
    /// <param name="types">The domain types of all pages.</param>
    public static ResolvedPage Resolve(ParsedPage parsed, EquatableArray<TypeDeclaration> types)
    {
        List<Problem> problems = [.. parsed.Problems];
        Dictionary<string, TypeDeclaration> byName = TypesByName(parsed, types, problems);
        EquatableArray<MessageSchema> messages = new(parsed.Page.Messages.Select(message => new MessageResolver(message, byName, problems).Resolve()));
        ApiSchema? api = parsed.Page.Api is { } declared ? ResolveApi(declared, parsed.Page.Messages, problems) : null;
        PageSchema page = new(NameOf(parsed.Path), api, messages, parsed.Page.Errors);
        if (api is not null && problems.Count == 0)
        {
            List<FieldSchema> unknown = [];
            ErrorShape.Of(page, unknown);
            problems.AddRange(unknown.Select(field => new Problem(
                ProblemKind.Name, $"{field.Name} is from {field.ErrorMarks.From}, and the request has no such field at that level.", parsed.Page.Api!.Span)));
        }

        return new ResolvedPage(problems.Count == 0 ? page : null, new(problems.OrderBy(problem => problem.Span.Line)));
    }

    private static Dictionary<string, TypeDeclaration> TypesByName(
        ParsedPage parsed, EquatableArray<TypeDeclaration> types, List<Problem> problems)
    {
        Dictionary<string, TypeDeclaration> byName = [];
        foreach (TypeDeclaration type in types)
        {
            if (!byName.ContainsKey(type.Name))
            {
                byName.Add(type.Name, type);
            }
            else if (type.Span.Path == parsed.Path)
            {
                problems.Add(new Problem(ProblemKind.Name, $"The type {type.Name} is declared twice.", type.Span));
            }
        }

        return byName;
    }

    private static string NameOf(string path)
    {
        string file = path.Substring(path.LastIndexOfAny(['/', '\\']) + 1);
        return file.EndsWith(".kapi", StringComparison.Ordinal) ? file.Substring(0, file.Length - ".kapi".Length) : file;
    }

    private static ApiSchema? ResolveApi(ApiDeclaration api, EquatableArray<MessageDeclaration> messages, List<Problem> problems)
    {
        MessageDeclaration? request = messages.FirstOrDefault(message => message.Kind == MessageKind.Request);
        MessageDeclaration? response = messages.FirstOrDefault(message => message.Kind == MessageKind.Response);
        if (request is null || response is null || messages.Count != 2)
        {
            problems.Add(new Problem(ProblemKind.Syntax, $"The page of {api.Name} should have one request and one response.", api.Span));
            return null;
        }

        if (request.Versions != response.Versions)
        {
            problems.Add(new Problem(
                ProblemKind.Versions, $"The response has versions {response.Versions}, and the request has {request.Versions}.", response.Span));
        }

        int currentFrom = api.CurrentFrom < 0 ? request.Versions.Low : api.CurrentFrom;
        return new ApiSchema(
            api.Key,
            api.Name,
            api.OnBroker,
            api.OnController,
            api.IsForwarded,
            api.Permissions,
            currentFrom,
            request.Versions,
            request.Flexible,
            response.Flexible,
            request.IsLatestUnstable,
            api.Summary);
    }
}
