using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Remote;
using Compat.Tools.Framework;

namespace Compat.Tools.Registry;

/// <summary>Turns the imports of a <c>.proto</c> file into references. As with Confluent's serializers, each name is a subject.</summary>
internal sealed class ProtoImports(ToolFiles files, string schemaPath, SerializerSettings settings)
{
    private const int MaxFiles = 500;

    // Each file follows those that it imports.
    private readonly List<ReferencedText> _found = [];
    private readonly HashSet<string> _visited = [];
    private readonly Dictionary<string, RemoteReference> _references = [];
    private bool _lacksFile;

    /// <summary>Registers the imported files if the schema needs them, or looks them up if registration is off.</summary>
    /// <exception cref="SchemaException">An import is missing or invalid.</exception>
    public List<RemoteReference> Resolve(string text, RegistryClient client)
    {
        // References change a schema's id, so a file that imports only options gets none.
        if (ProtobufSchema.ImportsOf(text).Count == 0 || FindError(text) is null)
        {
            return [];
        }

        ReadImportsOf(text);
        if (_lacksFile && FindError(text) is { } error)
        {
            throw new SchemaException($"{error} Imports are read from the schema's directory and from the working directory. "
                + $"The property {settings.Part}.refs names registered ones.");
        }

        foreach (ReferencedText import in _found)
        {
            var schema = new RemoteSchema(SchemaType.Protobuf, import.Text) { References = ReferencesOf(import.Text) };
            if (settings.Registers)
            {
                client.Register(import.Name, schema, settings.Normalizes);
            }

            // Older registries answer a registration with the id alone.
            int version = client.LookUp(import.Name, schema, settings.Normalizes).Version;
            _references.Add(import.Name, new RemoteReference(import.Name, import.Name, version));
        }

        return ReferencesOf(text);
    }

    private List<RemoteReference> ReferencesOf(string text) =>
        [.. ProtobufSchema.ImportsOf(text).Where(_references.ContainsKey).Select(name => _references[name])];

    private string? FindError(string text)
    {
        try
        {
            ProtobufSchema.Parse(new SchemaSource(text, _found));
            return null;
        }
        catch (SchemaException invalid)
        {
            return invalid.Message;
        }
    }

    private void ReadImportsOf(string text)
    {
        foreach (string name in ProtobufSchema.ImportsOf(text))
        {
            if (_visited.Add(name))
            {
                ReadImport(name);
            }
        }
    }

    private void ReadImport(string name)
    {
        if (_visited.Count > MaxFiles)
        {
            throw new SchemaException($"The schema imports more than {MaxFiles} files. Name registered ones in {settings.Part}.refs.");
        }

        if (FindFile(name) is not { } path)
        {
            _lacksFile = true;
            return;
        }

        string text = files.ReadText(path);
        try
        {
            ReadImportsOf(text);
        }
        catch (SchemaException invalid) when (_visited.Count <= MaxFiles)
        {
            throw new SchemaException($"The import {SchemaJson.Quote(name)} is invalid. {invalid.Message}");
        }

        _found.Add(new ReferencedText(name, text));
    }

    private string? FindFile(string name)
    {
        // As in protoc, an import cannot leave the directories. Its content is sent to the registry.
        if (Path.IsPathRooted(name) || name.Contains('\0') || name.Split('/').Contains(".."))
        {
            return null;
        }

        string[] paths = [Path.Combine(Path.GetDirectoryName(schemaPath) ?? "", name), name];
        return Array.Find(paths, files.Exists);
    }
}
