// Rewrites the assemblies of the package Compat.Testing, so that they work with the library versions of any application.
// src/Testing/Packaging.props runs it:
//
//   dotnet run scripts/isolate.cs -- BUILD_FOLDER OUTPUT_FOLDER SHARED_LIST LIBRARY_LIST
//
// Each list is a file with one path per line. SHARED_LIST has the package's dependencies in their lowest versions, and references to
// them are lowered to those. Any other referenced library of LIBRARY_LIST becomes a private copy, with another name and no public type.
// Compat's own assemblies are excluded from code coverage, and their implementation types from code completion.
#:package Mono.Cecil
#:property PublishAot=false
#:property RunAnalyzers=false
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Mono.Cecil;
using Mono.Cecil.Cil;

const string PrivatePrefix = "Compat.Private.";
const string WebFile = "Compat.Web.dll";

// The types outside Compat.Testing that users' tests name.
string[] supportedTypes = ["Compat.Wire.ErrorCode", "Compat.Server.Hosting.BrokerStartException", "Compat.Text.Settings.ConfigException"];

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

foreach (AssemblyDefinition own in assemblies.Except(copies.Values))
{
    own.CustomAttributes.Add(CreateAttribute<ExcludeFromCodeCoverageAttribute>(own.MainModule));
}

assemblies.ForEach(RedirectReferences);
Directory.CreateDirectory(output);
AssemblyDefinition testing = assemblies.Single(assembly => assembly.Name.Name == "Compat.Testing");
foreach (AssemblyDefinition implementation in assemblies.Except([testing]))
{
    HideFromCompletion(implementation.MainModule);
    Write(implementation);
}

// WebLoader.cs loads this copy in a single-file program.
testing.MainModule.Resources.Add(new EmbeddedResource(WebFile, ManifestResourceAttributes.Private, File.ReadAllBytes(Path.Combine(output, WebFile))));
Write(testing);
return 0;

void Write(AssemblyDefinition assembly)
{
    string path = Path.Combine(output, $"{assembly.Name.Name}.dll");
    if (!assembly.MainModule.HasSymbols)
    {
        assembly.Write(path, new WriterParameters { DeterministicMvid = true });
        return;
    }

    // Cecil would record a file's absolute path in the assembly, and coverage tools instrument every assembly whose symbols they find.
    using var symbols = new MemoryStream();
    assembly.Write(path, new WriterParameters { DeterministicMvid = true, SymbolStream = symbols, SymbolWriterProvider = new PortablePdbWriterProvider() });
    File.WriteAllBytes(Path.ChangeExtension(path, "pdb"), symbols.ToArray());
}

void HideFromCompletion(ModuleDefinition module)
{
    var never = new CustomAttributeArgument(ReferenceCoreType<EditorBrowsableState>(module), (int)EditorBrowsableState.Never);
    foreach (TypeDefinition type in module.Types.Where(type => type.IsPublic && !supportedTypes.Contains(type.FullName)))
    {
        type.CustomAttributes.Add(CreateAttribute<EditorBrowsableAttribute>(module, never));
    }
}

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

static void AddFriend(ModuleDefinition module, string friend) =>
    module.Assembly.CustomAttributes.Add(CreateAttribute<InternalsVisibleToAttribute>(module, new CustomAttributeArgument(module.TypeSystem.String, friend)));

static CustomAttribute CreateAttribute<T>(ModuleDefinition module, params CustomAttributeArgument[] arguments)
{
    var attribute = new CustomAttribute(new MethodReference(".ctor", module.TypeSystem.Void, ReferenceCoreType<T>(module)) { HasThis = true });
    foreach (CustomAttributeArgument argument in arguments)
    {
        attribute.Constructor.Parameters.Add(new ParameterDefinition(argument.Type));
        attribute.ConstructorArguments.Add(argument);
    }

    return attribute;
}

// An import of the type would refer to this script's runtime, which is newer than .NET 8.
static TypeReference ReferenceCoreType<T>(ModuleDefinition module) =>
    new(typeof(T).Namespace, typeof(T).Name, module, module.TypeSystem.CoreLibrary, typeof(T).IsValueType);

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
