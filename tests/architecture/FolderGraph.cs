using System.Text.RegularExpressions;

namespace Compat.Architecture.Tests;

/// <summary>
/// Finds cycles between folders that have the same parent, at any depth. A file uses a folder if it names a type or an extension method from
/// there. The graph comes from the source text, so it also covers constants and projects that these tests cannot load.
/// </summary>
/// <remarks>The files directly in a parent are not part of the graph: they are its facade and its shared types.</remarks>
internal static partial class FolderGraph
{
    /// <summary>Each dependency that is part of a cycle, with a file and a name that cause it.</summary>
    public static IEnumerable<string> Cycles(IEnumerable<(string Path, string Text)> files)
    {
        Source[] sources = [.. files.Select(file => new Source(file.Path, CommentOrLiteral().Replace(file.Text, "${interpolated}")))];
        ILookup<string, Source> types = Declared(sources, TypeDeclaration());
        ILookup<string, Source> extensions = Declared(sources, ExtensionDeclaration());
        Dictionary<(string From, string To), string> uses = [];
        foreach (Source user in sources)
        {
            foreach ((string qualifier, string name) in Name().Matches(user.Code).Select(match => (match.Groups[1].Value, match.Groups[2].Value)).Distinct())
            {
                IEnumerable<Source> used = types[name].Where(declaring => user.Resolves(qualifier, declaring.Namespace))
                    .Concat(extensions[name].Where(declaring => qualifier.Length > 0 && user.Resolves("", declaring.Namespace)));
                foreach (Source declaring in used)
                {
                    if (Siblings(user.Path, declaring.Path) is { } folders)
                    {
                        uses.TryAdd(folders, $"{user.Path} uses {name} of {folders.To}");
                    }
                }
            }
        }

        ILookup<string, string> usedBy = uses.Keys.ToLookup(use => use.From, use => use.To);
        return uses.Where(use => Reaches(use.Key.To, use.Key.From, [])).Select(use => use.Value);

        bool Reaches(string from, string to, HashSet<string> visited) => from == to || (visited.Add(from) && usedBy[from].Any(next => Reaches(next, to, visited)));
    }

    private static ILookup<string, Source> Declared(Source[] sources, Regex declaration) => sources
        .SelectMany(source => declaration.Matches(source.Code).Select(match => (Name: match.Groups[1].Value, Source: source)))
        .ToLookup(each => each.Name, each => each.Source);

    /// <summary>The folders at which two paths part; null if one file is directly in a folder above the other.</summary>
    private static (string From, string To)? Siblings(string from, string to)
    {
        (string[] one, string[] other) = (from.Split('/')[..^1], to.Split('/')[..^1]);
        int shared = one.AsSpan().CommonPrefixLength(other);
        return shared < one.Length && shared < other.Length ? (string.Join('/', one[..(shared + 1)]), string.Join('/', other[..(shared + 1)])) : null;
    }

    [GeneratedRegex("""(?<interpolated>\$"(?:\\.|[^"\\\n])*")|'(?:\\.|[^'\\\n])'|"(?:\\.|[^"\\\n])*"|//.*""")]
    private static partial Regex CommentOrLiteral();

    [GeneratedRegex(@"^(?:public|internal) (?:\w+ )*?(?:class|struct|interface|enum|record(?! class| struct)|delegate \S+) (\w+)", RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();

    [GeneratedRegex(@" (\w+)(?:<[^>\n]*>)?\(\s*this \w")]
    private static partial Regex ExtensionDeclaration();

    // Each part of a dotted name, with the parts before it.
    [GeneratedRegex(@"\b(?=[A-Z])(?<=((?:\w*\.)*))(\w+)")]
    private static partial Regex Name();

    [GeneratedRegex(@"^(?:namespace|using) ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex NamespaceOrUsing();

    private sealed class Source
    {
        private readonly string[] _imports;

        public Source(string path, string code)
        {
            (Path, Code) = (path, code);
            _imports = [.. NamespaceOrUsing().Matches(code).Select(match => match.Groups[1].Value)];
            Namespace = _imports.LastOrDefault("");
        }

        public string Path { get; }

        public string Code { get; }

        public string Namespace { get; }

        /// <summary>Whether a name with a qualifier, which is empty or ends with a dot, can mean a type of a namespace.</summary>
        public bool Resolves(string qualifier, string declared) => qualifier.Length == 0
            ? _imports.Contains(declared) || Namespace.StartsWith(declared + ".", StringComparison.Ordinal)
            : $".{declared}.".EndsWith("." + qualifier, StringComparison.Ordinal);
    }
}
