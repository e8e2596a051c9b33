// Packs sdk/ and the binaries of artifacts/publish into artifacts/release. release.cs runs it with these arguments:
//
//   VERSION [--common] [--public] PLATFORM...
//
// Each platform gets a wheel, an npm package and a jar. --common adds the main npm package, the JUnit extension and the Go module.
#:package Tomlyn
#:property PublishAot=false
using System.Buffers.Text;
using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Tomlyn;
using Tomlyn.Model;

const string Name = "compat-kafka";
Platform[] platforms =
[
    new("linux-x64", "manylinux_2_34_x86_64", Node: new("linux", "x64", "glibc"), Maven: new("name", "linux", "amd64")),
    new("linux-arm64", "manylinux_2_34_aarch64", Node: new("linux", "arm64", "glibc"), Maven: new("name", "linux", "aarch64")),
    new("linux-musl-x64", "musllinux_1_2_x86_64", Node: new("linux", "x64", "musl"), Maven: null),
    new("osx-x64", "macosx_12_0_x86_64", Node: new("darwin", "x64"), Maven: new("family", "mac", "x86_64")),
    new("osx-arm64", "macosx_12_0_arm64", Node: new("darwin", "arm64"), Maven: new("family", "mac", "aarch64")),
    new("win-x64", "win_amd64", Node: new("win32", "x64"), Maven: new("family", "windows", "amd64")),
    new("win-arm64", "win_arm64", Node: new("win32", "arm64"), Maven: new("family", "windows", "aarch64")),
];

if (args.Length == 0)
{
    Console.Error.WriteLine("Run scripts/release.cs instead. Its option --published packs binaries that are already built.");
    return 2;
}

// npm compares this address with the publishing workflow's repository, and Maven Central requires it.
string repository = Environment.GetEnvironmentVariable("COMPAT_REPOSITORY_URL") ?? "";
bool isPublic = args.Contains("--public");
if (isPublic && !repository.StartsWith("https://", StringComparison.Ordinal))
{
    Console.Error.WriteLine("--public needs the repository's https:// address in COMPAT_REPOSITORY_URL.");
    return 2;
}

string root = Path.GetDirectoryName(Path.GetDirectoryName(ThisFile()))!;
string output = Path.Combine(root, "artifacts", "release");
string version = args[0];
XNamespace maven = "http://maven.apache.org/POM/4.0.0";
Entry license = Entry.Read(Source("LICENSE"));
Entry[] notices = [license, Entry.Read(Source("src/Server/THIRD-PARTY-NOTICES.txt"))];

foreach (string id in args[1..].Except(["--common", "--public"]))
{
    Platform platform = platforms.Single(platform => platform.Id == id);
    string file = platform.Node.Os == "win32" ? "compat.exe" : "compat";
    Entry binary = Entry.Read(Source($"artifacts/publish/{id}/{file}")) with { IsExecutable = true };
    PackWheel(platform, binary);
    PackNodeBinary(platform, binary);
    PackJavaBinary(platform, binary);
}

if (!args.Contains("--common"))
{
    return 0;
}

PackNodeWrapper();
PackGoModule();
return PackJavaWrapper();

static string ThisFile([CallerFilePath] string path = "") => path;

string Source(string path) => Path.GetFullPath(path, root);

void PackWheel(Platform platform, Entry binary)
{
    // Python's form of 1.0.0-rc.1 is 1.0.0rc1.
    string[] parts = version.Split('-', 2);
    string wheelVersion = parts[0] + string.Concat(parts[1..]).Replace(".", "").Replace("alpha", "a").Replace("beta", "b");
    PythonProject project = new(Source("sdk/python"));
    string distribution = $"{project.Name.Replace('-', '_')}-{wheelVersion}";
    string info = $"{distribution}.dist-info";
    string tag = $"py3-none-{platform.WheelTag}";
    string metadata = project.Metadata(wheelVersion, notices, isPublic ? repository : null);
    Entry[] package = [.. Entry.ReadAll(Source("sdk/python/compat_kafka"), "*.py", "py.typed"), binary];
    Entry[] entries =
    [
        .. package.Select(entry => entry.Under("compat_kafka")),
        .. notices.Select(entry => entry.Under($"{info}/licenses")),
        Entry.Text($"{info}/entry_points.txt", project.EntryPoints()),
        Entry.Text($"{info}/METADATA", metadata),
        Entry.Text($"{info}/WHEEL", $"Wheel-Version: 1.0\nGenerator: compat\nRoot-Is-Purelib: false\nTag: {tag}\n"),
    ];
    string hashes = string.Concat(entries.Select(entry =>
        $"{entry.Name},sha256={Base64Url.EncodeToString(SHA256.HashData(entry.Content))},{entry.Content.Length}\n"));
    Entry record = Entry.Text($"{info}/RECORD", $"{hashes}{info}/RECORD,,\n");
    Write($"{distribution}-{tag}.whl", Archives.Zip([.. entries, record]));
}

void PackNodeBinary(Platform platform, Entry binary)
{
    JsonObject manifest = new()
    {
        ["name"] = $"{Name}-{platform.Id}",
        ["description"] = $"The {platform.Id} binary of {Name}",
        ["license"] = "Apache-2.0",
        ["os"] = new JsonArray(platform.Node.Os),
        ["cpu"] = new JsonArray(platform.Node.Cpu),
        // Yarn would otherwise keep the binary in a zip file.
        ["preferUnplugged"] = true,
    };
    if (platform.Node.Libc is { } libc)
    {
        manifest["libc"] = new JsonArray(libc);
    }

    Entry readme = Entry.Text("README.md", $"This package contains the {platform.Id} binary of `{Name}`. Install `{Name}` to use it.\n");
    WriteNodePackage(manifest, [binary, readme, .. notices]);
}

void PackNodeWrapper()
{
    JsonNode manifest = JsonNode.Parse(File.ReadAllText(Source("sdk/node/package.json")))!;

    // npm looks these names up in the public registry, where anyone could have taken them. Only their owner may depend on them.
    if (isPublic)
    {
        manifest["optionalDependencies"] = new JsonObject(
            platforms.Select(platform => KeyValuePair.Create<string, JsonNode?>($"{Name}-{platform.Id}", version)));
    }

    IEnumerable<Entry> code = Entry.ReadAll(Source("sdk/node/lib"), "*.js").Select(entry => entry.Under("lib"));
    WriteNodePackage(manifest, [.. code, Entry.Read(Source("sdk/node/index.d.ts")), Entry.Read(Source("sdk/node/README.md")), license]);
}

void WriteNodePackage(JsonNode manifest, Entry[] files)
{
    manifest["version"] = version;
    if (isPublic)
    {
        manifest["repository"] = new JsonObject { ["type"] = "git", ["url"] = $"git+{repository}.git" };
    }

    JsonSerializerOptions readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    Entry[] entries = [Entry.Text("package.json", manifest.ToJsonString(readable)), .. files];
    Write($"{manifest["name"]}-{version}.tgz", Archives.TarGz(entries.Select(entry => entry.Under("package"))));
}

// The folder has the layout of a module proxy, for GOPROXY=file://...
void PackGoModule()
{
    string module = File.ReadLines(Source("sdk/go/go.mod")).First()["module ".Length..];
    string escaped = string.Concat(module.Select(letter => char.IsUpper(letter) ? $"!{char.ToLowerInvariant(letter)}" : $"{letter}"));
    string folder = $"go/{escaped}/@v";
    Entry[] files = [.. Entry.ReadAll(Source("sdk/go"), "*.go", "go.mod"), license];
    Write($"{folder}/v{version}.zip", Archives.Zip(files.Select(entry => entry.Under($"{module}@v{version}"))));
    Write($"{folder}/v{version}.mod", File.ReadAllBytes(Source("sdk/go/go.mod")));
    WriteText($"{folder}/v{version}.info", $$"""{"Version":"v{{version}}"}""");
    WriteText($"{folder}/list", $"v{version}\n");
}

void PackJavaBinary(Platform platform, Entry binary)
{
    XElement pom = XElement.Load(Source("sdk/java/pom.xml"));
    pom.SetElementValue(maven + "artifactId", $"{Name}-{platform.Id}");
    pom.SetElementValue(maven + "description", $"The {platform.Id} binary of {Name}");
    pom.Elements(maven + "dependencies").Remove();
    string hash = Convert.ToHexStringLower(SHA256.HashData(binary.Content));
    Entry[] files = [binary, Entry.Text("binary.properties", $"version={version}\nfile={binary.Name}\nsha256={hash}\n"), .. notices];
    WriteMavenFile(pom, ".jar", Archives.Zip(files.Select(entry => entry.Under($"{Name}/{platform.Id}"))));
    WritePom(pom);
}

int PackJavaWrapper()
{
    string[] debianJars =
    [
        "junit-jupiter-api", "junit-platform-commons", "apiguardian-api",
        "spring3-aop", "spring3-beans", "spring3-context", "spring3-core", "spring3-test",
    ];
    string[] classPath = Environment.GetEnvironmentVariable("COMPAT_JUNIT_CLASSPATH")?.Split(Path.PathSeparator)
        ?? [.. debianJars.Select(jar => $"/usr/share/java/{jar}.jar")];
    if (!classPath.All(File.Exists))
    {
        return SkipJavaWrapper(
            "Install Debian's junit5, libspring-context-java and libspring-test-java, or name their jars in COMPAT_JUNIT_CLASSPATH.");
    }

    string sources = Source("sdk/java/src/main/java");
    DirectoryInfo classes = Directory.CreateTempSubdirectory("compat-classes-");
    try
    {
        string[] options = ["--release", "17", "-g", "-cp", string.Join(Path.PathSeparator, classPath), "-d", classes.FullName];
        using Process javac = Process.Start("javac", [.. options, .. Directory.GetFiles(sources, "*.java", SearchOption.AllDirectories)]);
        javac.WaitForExit();
        if (javac.ExitCode != 0)
        {
            return 1;
        }

        XElement pom = XElement.Load(Source("sdk/java/pom.xml"));
        pom.Add(new XElement(maven + "profiles", platforms.Select(MavenProfile)));
        Entry manifest = Entry.Text(
            "META-INF/MANIFEST.MF", $"Manifest-Version: 1.0\nImplementation-Version: {version}\nAutomatic-Module-Name: compat.kafka\n");
        Entry[] content = [.. Entry.ReadAll(Source("sdk/java/src/main/resources"), "*"), .. Entry.ReadAll(classes.FullName, "*.class")];
        WriteMavenFile(pom, ".jar", Archives.Zip([manifest, license.Under("META-INF"), .. content]));
        WriteMavenFile(pom, "-sources.jar", Archives.Zip([license.Under("META-INF"), .. Entry.ReadAll(sources, "*.java")]));
        WritePom(pom);
        return 0;
    }
    catch (Win32Exception)
    {
        return SkipJavaWrapper("Put javac 17 or later on the PATH.");
    }
    finally
    {
        classes.Delete(recursive: true);
    }
}

// Users of the other packages need no JDK, but a public release must be complete.
int SkipJavaWrapper(string remedy)
{
    Console.Error.WriteLine($"The JUnit extension was NOT built. {remedy}");
    return isPublic ? 1 : 0;
}

// Maven activates the profile of its own platform, so one dependency is enough. It cannot tell musl from glibc.
XElement? MavenProfile(Platform platform)
{
    if (platform.Maven is not { } os)
    {
        return null;
    }

    return XElement.Parse($$"""
        <profile xmlns="{{maven}}">
          <id>{{platform.Id}}</id>
          <activation><os><{{os.Criterion}}>{{os.Os}}</{{os.Criterion}}><arch>{{os.Arch}}</arch></os></activation>
          <dependencies>
            <dependency>
              <groupId>${project.groupId}</groupId>
              <artifactId>{{Name}}-{{platform.Id}}</artifactId>
              <version>{{version}}</version>
              <scope>runtime</scope>
            </dependency>
          </dependencies>
        </profile>
        """);
}

void WritePom(XElement pom)
{
    pom.SetElementValue(maven + "version", version);
    if (isPublic)
    {
        XElement url = new(maven + "url", repository);
        XElement connection = new(maven + "connection", $"scm:git:{repository}.git");
        pom.Add(url, new XElement(maven + "scm", connection, new XElement(url)));
    }

    WriteMavenFile(pom, ".pom", Encoding.UTF8.GetBytes(pom.ToString(SaveOptions.OmitDuplicateNamespaces)));
    string versions = $"<metadata><versioning><versions><version>{version}</version></versions></versioning></metadata>";
    WriteWithChecksum($"{MavenFolder(pom)}/maven-metadata.xml", Encoding.UTF8.GetBytes(versions));
}

string Artifact(XElement pom) => pom.Element(maven + "artifactId")!.Value;

// The folder has the layout of a Maven repository.
string MavenFolder(XElement pom) => $"maven/{pom.Element(maven + "groupId")!.Value.Replace('.', '/')}/{Artifact(pom)}";

void WriteMavenFile(XElement pom, string ending, byte[] content) =>
    WriteWithChecksum($"{MavenFolder(pom)}/{version}/{Artifact(pom)}-{version}{ending}", content);

void WriteWithChecksum(string path, byte[] content)
{
    Write(path, content);
    WriteText(path + ".sha1", Convert.ToHexStringLower(SHA1.HashData(content)));
}

void WriteText(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

void Write(string path, byte[] content)
{
    string file = Path.GetFullPath(path, output);
    Directory.CreateDirectory(Path.GetDirectoryName(file)!);
    File.WriteAllBytes(file, content);
}

internal sealed record Platform(string Id, string WheelTag, NodePlatform Node, MavenPlatform? Maven);

internal sealed record NodePlatform(string Os, string Cpu, string? Libc = null);

internal sealed record MavenPlatform(string Criterion, string Os, string Arch);

/// <summary>Writes pyproject.toml's metadata in a wheel's formats, so that a release needs no Python. The gate compares the result with hatchling's.</summary>
internal sealed class PythonProject(string folder)
{
    private readonly TomlTable _project = (TomlTable)TomlSerializer.Deserialize<TomlTable>(File.ReadAllText(Path.Combine(folder, "pyproject.toml")))!["project"];

    public string Name => (string)_project["name"];

    public string Metadata(string version, Entry[] licenses, string? repository)
    {
        List<string> fields =
        [
            "Metadata-Version: 2.4",
            $"Name: {Name}",
            $"Version: {version}",
            $"Summary: {_project["description"]}",
            $"License-Expression: {_project["license"]}",
            .. licenses.Select(license => $"License-File: {license.Name}"),
            $"Requires-Python: {_project["requires-python"]}",
            .. ((TomlArray)_project["classifiers"]).Select(classifier => $"Classifier: {classifier}"),
            "Description-Content-Type: text/markdown",
        ];
        if (repository is not null)
        {
            fields.Add($"Project-URL: Source, {repository}");
        }

        return string.Join('\n', fields) + "\n\n" + File.ReadAllText(Path.Combine(folder, (string)_project["readme"]));
    }

    public string EntryPoints()
    {
        IEnumerable<string> plugins = ((TomlTable)_project["entry-points"]).Select(group => Section(group.Key, (TomlTable)group.Value));
        return string.Join('\n', plugins.Prepend(Section("console_scripts", (TomlTable)_project["scripts"])));
    }

    private static string Section(string name, TomlTable entries) => $"[{name}]\n" + string.Concat(entries.Select(entry => $"{entry.Key} = {entry.Value}\n"));
}

/// <summary>A file in an archive.</summary>
internal sealed record Entry(string Name, byte[] Content, bool IsExecutable = false)
{
    public int Mode => Convert.ToInt32(IsExecutable ? "755" : "644", 8);

    public static Entry Text(string name, string text) => new(name, Encoding.UTF8.GetBytes(text));

    public static Entry Read(string path) => new(Path.GetFileName(path), File.ReadAllBytes(path));

    public static IEnumerable<Entry> ReadAll(string folder, params string[] patterns) => patterns
        .SelectMany(pattern => Directory.GetFiles(folder, pattern, SearchOption.AllDirectories))
        .Order(StringComparer.Ordinal)
        .Select(path => new Entry(Path.GetRelativePath(folder, path).Replace('\\', '/'), File.ReadAllBytes(path)));

    public Entry Under(string folder) => this with { Name = $"{folder}/{Name}" };
}

internal static class Archives
{
    private const int RegularFile = 0x8000;

    // One time for all files, so that the same content is the same archive.
    private static readonly DateTimeOffset Time = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static byte[] Zip(IEnumerable<Entry> entries)
    {
        using MemoryStream result = new();
        using (ZipArchive zip = new(result, ZipArchiveMode.Create))
        {
            foreach (Entry entry in entries)
            {
                ZipArchiveEntry added = zip.CreateEntry(entry.Name);
                added.LastWriteTime = Time;
                added.ExternalAttributes = (RegularFile | entry.Mode) << 16;
                using Stream content = added.Open();
                content.Write(entry.Content);
            }
        }

        return result.ToArray();
    }

    public static byte[] TarGz(IEnumerable<Entry> entries)
    {
        using MemoryStream result = new();
        using (TarWriter tar = new(new GZipStream(result, CompressionLevel.Optimal), TarEntryFormat.Ustar))
        {
            foreach (Entry entry in entries)
            {
                tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, entry.Name)
                {
                    DataStream = new MemoryStream(entry.Content),
                    ModificationTime = Time,
                    Mode = (UnixFileMode)entry.Mode,
                });
            }
        }

        return result.ToArray();
    }
}
