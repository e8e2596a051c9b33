using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Linking;

/// <summary>A file that is linked with its references and with the built-in files.</summary>
internal sealed class FileSet
{
    private readonly Dictionary<string, ProtoFile> _references = [];

    public FileSet(ProtoFile main, List<ProtoFile> references)
    {
        Main = main;
        foreach (var reference in references)
        {
            _references[reference.Name] = reference;
        }

        Linker.Link([.. references, main], Root);
    }

    public ProtoFile Main { get; }

    public Scope Root { get; } = new(BuiltInFiles.FindPackage);

    /// <summary>The file whose messages records contain. A file with nothing but one public import stands for the imported file.</summary>
    public ProtoFile Effective =>
        Main is { Messages: [], Enums: [], Imports: [], Services: [], Extends: [], PublicImports: [var only] } ? Find(only.Name) ?? Main : Main;

    /// <summary>The file that an import names.</summary>
    public ProtoFile? Find(string name) => _references.TryGetValue(name, out var file) ? file : BuiltInFiles.FindFile(name);
}
