// Makes what a release publishes, in artifacts/release: an archive for each platform, the packages of the SDK's tool `compat`, the packages Compat.Testing,
// Compat.Aspire and Compat.LoadTesting, the packages for Python, Node, Java and Go (release-sdk.cs), and SHA256SUMS.
//
//   dotnet run scripts/release.cs                      everything
//   dotnet run scripts/release.cs -- win-x64 any       the archives and packages of these platforms
//   dotnet run scripts/release.cs -- --quick ...       for tests only: the code for other platforms than this machine's is not optimized
//   dotnet run scripts/release.cs -- --binaries ...    only the binaries, in artifacts/publish
//   dotnet run scripts/release.cs -- --published ...   only the packages for other languages, from the binaries in artifacts/publish
//   dotnet run scripts/release.cs -- --public ...      for the public registries: the npm package depends on its platform packages,
//                                                      the packages link to COMPAT_REPOSITORY_URL, and the tool has the id compat-kafka
//   dotnet run scripts/release.cs -- --public-tool ... only that id of the tool, for a build that `--published --public` completes later
//
// A binary is native where the SDK can compile it, and that is for its own operating system and C library only. On Linux with glibc those are linux-x64 and
// linux-arm64 (one of them with Debian's gcc-aarch64-linux-gnu and libc6-dev-arm64-cross, or their x86-64 counterparts); the others contain the runtime and
// precompiled code. The same command on macOS with `osx-x64 osx-arm64`, or on Windows with `win-x64 win-arm64`, makes native ones of the same names.
using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

string root = Path.GetDirectoryName(Path.GetDirectoryName(ThisFile()))!;
string output = Path.Combine(root, "artifacts", "release");
string[] archived = ["linux-x64", "linux-arm64", "linux-musl-x64", "osx-x64", "osx-arm64", "win-x64", "win-arm64"];
string[] packed = Property("ReleasePlatforms").Split(';');
string version = Property("Version");

bool isQuick = args.Contains("--quick");
string[] toolOptions = args.Contains("--public") || args.Contains("--public-tool") ? ["--property:PublicTool=true"] : [];
string[] wanted = [.. args.Except(["--quick", "--binaries", "--published", "--public", "--public-tool"])];
string[] unknown = [.. wanted.Except(packed)];
if (unknown.Length > 0)
{
    Console.Error.WriteLine($"{string.Join(", ", unknown)}: not one of {string.Join(", ", packed)}");
    return 2;
}

// This machine's binary comes first, so that its tests can run beside the rest. .ci/run waits for its line with "finished".
string[] platforms = wanted.Length > 0 ? wanted : packed;
string own = Property("NETCoreSdkPortableRuntimeIdentifier");
string first = platforms.Contains(own) ? own : platforms[0];
Directory.CreateDirectory(output);
if (args.Contains("--published"))
{
    string[] missing = [.. platforms.Intersect(archived).Where(platform => !Directory.Exists(Path.Combine(root, "artifacts", "publish", platform)))];
    if (missing.Length > 0)
    {
        Console.Error.WriteLine($"artifacts/publish has no binary for {string.Join(", ", missing)}. Name the built platforms, or omit --published.");
        return 2;
    }

    PackLanguages(platforms, "--common");
    WriteChecksums();
    return 0;
}

if (args.Contains("--binaries"))
{
    foreach (string platform in platforms.Intersect(archived))
    {
        Publish(platform);
    }

    return 0;
}

Release(first);
PackLanguages([first], "--common");

// The package that is asked for by name; it sends the SDK to the one of its platform.
Build("Server", ["pack", "--no-build", "--property:PackForPlatforms=true", .. toolOptions, "--output", output]);

// The broker for tests and for the app hosts of Aspire, and the step for load tests.
Build("Testing", ["pack", "--output", output]);
Build("Aspire", ["pack", "--output", output]);
Build("LoadTesting", ["pack", "--output", output]);

foreach (string platform in platforms.Except([first]))
{
    Release(platform);
}

PackLanguages(platforms.Except([first]));
WriteChecksums();
return 0;

void PackLanguages(IEnumerable<string> targets, params string[] options)
{
    string[] work = [.. options, .. targets.Intersect(archived)];
    if (work.Length > 0)
    {
        Dotnet(["run", Path.Combine(root, "scripts", "release-sdk.cs"), "--", version, .. args.Intersect(["--public"]), .. work], capture: false);
    }
}

void WriteChecksums()
{
    if (args.Contains("--public"))
    {
        ArchiveRepository("maven");
        ArchiveRepository("go");
    }

    string[] files = [.. Directory.EnumerateFiles(output).Where(file => Path.GetFileName(file) != "SHA256SUMS").Order(StringComparer.Ordinal)];
    File.WriteAllLines(Path.Combine(output, "SHA256SUMS"), files.Select(file => $"{Checksum(file)}  {Path.GetFileName(file)}"));
    foreach (string file in files)
    {
        Console.WriteLine($"{new FileInfo(file).Length / 1e6,6:0.0} MB  {Path.GetFileName(file)}");
    }
}

// A GitHub release cannot contain folders.
void ArchiveRepository(string name)
{
    string archive = Path.Combine(output, $"compat-kafka-{name}-{version}.zip");
    File.Delete(archive);
    ZipFile.CreateFromDirectory(Path.Combine(output, name), archive);
}

bool IsUnoptimized(string platform) => isQuick && platform != own;

// A release contains no native debug symbols, so the compiler need not write them. Stack traces keep their method names.
string[] OptionsFor(string platform) =>
    ["--runtime", platform, "--property:NativeDebugSymbols=false", $"--property:Unoptimized={IsUnoptimized(platform)}", .. toolOptions];

string Publish(string platform)
{
    string published = Path.Combine(root, "artifacts", "publish", platform);
    if (Directory.Exists(published))
    {
        Directory.Delete(published, recursive: true);
    }

    Build("Server", ["publish", .. OptionsFor(platform), "--output", published]);
    Console.WriteLine($"finished the binary for {platform}");
    return published;
}

void Release(string platform)
{
    if (archived.Contains(platform))
    {
        string published = Publish(platform);
        Archive(published, platform, IsUnoptimized(platform) ? CompressionLevel.Fastest : CompressionLevel.SmallestSize);
    }

    Build("Server", ["pack", .. OptionsFor(platform), "--output", output]);
}

static string Checksum(string file)
{
    using FileStream content = File.OpenRead(file);
    return Convert.ToHexStringLower(SHA256.HashData(content));
}

static string ThisFile([CallerFilePath] string path = "") => path;

string Property(string name) => Dotnet(["msbuild", Path.Combine(root, "src", "Server"), $"-getProperty:{name}"], capture: true).Trim();

// The compilers use all cores. A second MSBuild process would only add its start.
void Build(string project, string[] command)
{
    Console.WriteLine($"dotnet {command[0]} src/{project} {string.Join(' ', command[1..])}");
    Dotnet([command[0], Path.Combine(root, "src", project), "--configuration", "Release", "--verbosity", "quiet", "--nologo", "-maxCpuCount:1", .. command[1..]], capture: false);
}

string Dotnet(string[] arguments, bool capture)
{
    using Process process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = capture, WorkingDirectory = root })!;
    string text = capture ? process.StandardOutput.ReadToEnd() : "";
    process.WaitForExit();
    if (process.ExitCode != 0)
    {
        Console.Error.WriteLine($"failed: dotnet {string.Join(' ', arguments)}");
        Environment.Exit(1);
    }

    return text;
}

void Archive(string folder, string platform, CompressionLevel compression)
{
    // One time for all files, so that the same content is the same archive.
    DateTimeOffset time = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    string server = Path.Combine(root, "src", "Server");
    string program = Path.Combine(folder, platform.StartsWith("win", StringComparison.Ordinal) ? "compat.exe" : "compat");
    string[] content = [program, Path.Combine(server, "THIRD-PARTY-NOTICES.txt"), Path.Combine(root, "LICENSE")];
    string path = Path.Combine(output, $"compat-{version}-{platform}");

    // The program of another platform cannot run here, so the names of Kafka's tools come from the source.
    string list = File.ReadAllText(Path.Combine(root, "src", "Tools", "ToolList.cs"));
    string[] tools = [.. Regex.Matches(list, """(?m)^ +new\("([\w-]+)", (?!.*false)""").Select(match => match.Groups[1].Value)];
    if (platform.StartsWith("win", StringComparison.Ordinal))
    {
        File.Delete(path + ".zip");
        using ZipArchive zip = ZipFile.Open(path + ".zip", ZipArchiveMode.Create);
        foreach (string file in content)
        {
            ZipArchiveEntry entry = zip.CreateEntry(Path.GetFileName(file), compression);
            entry.LastWriteTime = time;
            using Stream target = entry.Open();
            using FileStream source = File.OpenRead(file);
            source.CopyTo(target);
        }

        foreach (string tool in tools)
        {
            ZipArchiveEntry entry = zip.CreateEntry($"bin/kafka-{tool}.bat");
            entry.LastWriteTime = time;
            using StreamWriter script = new(entry.Open());
            script.Write($"@\"%~dp0..\\compat.exe\" {tool} %*\r\n");
        }

        return;
    }

    using FileStream archive = File.Create(path + ".tar.gz");
    using GZipStream compressed = new(archive, compression);
    using TarWriter tar = new(compressed, TarEntryFormat.Ustar);
    foreach (string file in content)
    {
        using FileStream source = File.OpenRead(file);
        tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, Path.GetFileName(file))
        {
            DataStream = source,
            ModificationTime = time,
            Mode = (UnixFileMode)Convert.ToInt32(file == program ? "755" : "644", 8),
        });
    }

    foreach (string link in tools.SelectMany(tool => new[] { $"bin/kafka-{tool}", $"bin/kafka-{tool}.sh" }))
    {
        tar.WriteEntry(new UstarTarEntry(TarEntryType.SymbolicLink, link) { LinkName = "../compat", ModificationTime = time, Mode = (UnixFileMode)Convert.ToInt32("755", 8) });
    }
}
