// Rewrites the assemblies of the package Compat.Testing, so that they work with the library versions of any application.
// src/Testing/Packaging.props runs it:
//
//   dotnet run scripts/isolate.cs -- BUILD_FOLDER OUTPUT_FOLDER SHARED_LIST LIBRARY_LIST
//
// Each list is a file with one path per line. SHARED_LIST has the package's dependencies in their lowest versions, and references to
// them are lowered to those. Any other referenced library of LIBRARY_LIST becomes a private copy, with another name and no public type.
#:package Mono.Cecil
#:property PublishAot=false
#:property RunAnalyzers=false
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Mono.Cecil;

const string PrivatePrefix = "Compat.Private.";

if (args is not [string build, string output, string sharedList, string libraryList])
{
    Console.Error.WriteLine("usage: isolate.cs BUILD_FOLDER OUTPUT_FOLDER SHARED_LIST LIBRARY_LIST");
    return 2;
}

using var resolver = new Resolver();
Dictionary<string, AssemblyDefinition> shared = File.ReadLines(sharedList).Select(resolver.Read).ToDictionary(each => each.Name.Name);
Dictionary<string, string> libraries = File.ReadLines(libraryList).ToDictionary(path => Path.GetFileNameWithoutExtension(path));
List<AssemblyDefinition> assemblies = [.. Directory.GetFiles(build, "Compat.*.dll").Order(StringComparer.Ordinal).Select(resolver.Read)];
Dictionary<string, AssemblyDefinition> copies = [];

// The list grows, because a library can need further ones.
for (int index = 0; index < assemblies.Count; index++)
{
    foreach (string name in assemblies[index].MainModule.AssemblyReferences.Select(reference => reference.Name))
    {
        if (!shared.ContainsKey(name) && libraries.Remove(name, out string? path))
        {
            copies[name] = resolver.Read(path);
            assemblies.Add(copies[name]);
        }
    }
}

if (assemblies.SelectMany(assembly => FindMissingMembers(assembly.MainModule)).ToList() is [_, ..] errors)
{
    errors.ForEach(Console.Error.WriteLine);
    return 1;
}

foreach (AssemblyDefinition copy in copies.Values)
{
    MakePrivate(copy);
}

assemblies.ForEach(RedirectReferences);
Directory.CreateDirectory(output);
foreach (AssemblyDefinition assembly in assemblies)
{
    var options = new WriterParameters { WriteSymbols = assembly.MainModule.HasSymbols, DeterministicMvid = true };
    assembly.Write(Path.Combine(output, $"{assembly.Name.Name}.dll"), options);
}

return 0;

IEnumerable<string> FindMissingMembers(ModuleDefinition module) =>
    from member in module.GetMemberReferences().Concat(module.GetTypeReferences())
    let library = (member as TypeReference ?? member.DeclaringType).Scope.Name
    where shared.ContainsKey(library) && member.Resolve() is null
    select $"error: {module.Name} uses {member}, which the lowest version of {library} lacks. Use an older member.";

static void MakePrivate(AssemblyDefinition library)
{
    library.Name.Name = PrivatePrefix + library.Name.Name;
    library.Name.PublicKey = [];
    library.MainModule.Name = $"{library.Name.Name}.dll";
    library.MainModule.Attributes &= ~ModuleAttributes.StrongNameSigned;

    // Public types would be ambiguous in a project that references the original.
    foreach (TypeDefinition type in library.MainModule.Types)
    {
        type.IsNotPublic = true;
    }
}

void RedirectReferences(AssemblyDefinition assembly)
{
    foreach (AssemblyNameReference reference in assembly.MainModule.AssemblyReferences)
    {
        if (shared.TryGetValue(reference.Name, out AssemblyDefinition? lowest))
        {
            reference.Version = lowest.Name.Version;
        }
        else if (copies.TryGetValue(reference.Name, out AssemblyDefinition? copy))
        {
            reference.Name = copy.Name.Name;
            reference.PublicKeyToken = [];
            AddFriend(copy.MainModule, assembly.Name.Name);
        }
    }
}

static void AddFriend(ModuleDefinition module, string friend)
{
    // An import of the type would refer to this script's runtime, which is newer than .NET 8.
    Type attribute = typeof(InternalsVisibleToAttribute);
    var type = new TypeReference(attribute.Namespace, attribute.Name, module, module.TypeSystem.CoreLibrary);
    var constructor = new MethodReference(".ctor", module.TypeSystem.Void, type) { HasThis = true };
    constructor.Parameters.Add(new ParameterDefinition(module.TypeSystem.String));
    module.Assembly.CustomAttributes.Add(new CustomAttribute(constructor) { ConstructorArguments = { new(module.TypeSystem.String, friend) } });
}

/// <summary>Finds the assemblies that were read, by their current name and in any version, and then those of the installed frameworks.</summary>
internal sealed class Resolver : DefaultAssemblyResolver
{
    private readonly List<AssemblyDefinition> _read = [];

    public Resolver()
    {
        string aspNetCore = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "Microsoft.AspNetCore.App");
        Array.ForEach(Directory.GetDirectories(aspNetCore, $"{Environment.Version.Major}.*"), AddSearchDirectory);
    }

    public AssemblyDefinition Read(string path)
    {
        var options = new ReaderParameters { AssemblyResolver = this, InMemory = true, ReadSymbols = File.Exists(Path.ChangeExtension(path, "pdb")) };
        _read.Add(AssemblyDefinition.ReadAssembly(path, options));
        return _read[^1];
    }

    public override AssemblyDefinition Resolve(AssemblyNameReference name) => _read.Find(each => each.Name.Name == name.Name) ?? base.Resolve(name);
}
