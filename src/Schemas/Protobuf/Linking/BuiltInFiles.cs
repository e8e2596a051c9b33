using System.Text;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Linking;

/// <summary>The imports that need no reference. They are parsed at the first use, and all schemas share them.</summary>
internal static class BuiltInFiles
{
    public static Scope? FindPackage(string name) => name is "google" or "confluent" ? Parsed.Instance.Root.Child(name) : null;

    public static ProtoFile? FindFile(string name) =>
        (name.StartsWith("google/", StringComparison.Ordinal) || name.StartsWith("confluent/", StringComparison.Ordinal))
        && Parsed.Instance.Files.TryGetValue(name, out var file) ? file : null;

    /// <summary>A message of the package <c>google.protobuf</c>.</summary>
    public static Message Google(string name) => (Message)Parsed.Instance.Root.Child("google")!.Child("protobuf")!.Child(name)!.Type!;

    private sealed class Parsed
    {
        public static readonly Parsed Instance;

        // An explicit static constructor keeps the runtime from running it before the first use.
        static Parsed() => Instance = new Parsed();

        private Parsed()
        {
            var files = new List<ProtoFile>();
            foreach (string section in Encoding.UTF8.GetString(BuiltInText.Files).Split("// ", StringSplitOptions.RemoveEmptyEntries))
            {
                int endOfName = section.IndexOf('\n');
                var file = ProtoParser.Parse(section[endOfName..]);
                file.Name = section[..endOfName].TrimEnd();
                files.Add(Files[file.Name] = file);
            }

            Linker.Link(files, Root);
        }

        public Scope Root { get; } = new(null);

        public Dictionary<string, ProtoFile> Files { get; } = [];
    }
}
