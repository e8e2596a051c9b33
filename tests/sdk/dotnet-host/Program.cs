// An application that uses the installed package, and checks that its process stays as it was.
using System.Collections;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Reflection.PortableExecutable;
using System.Runtime;
using System.Text;
using System.Text.RegularExpressions;
using Compat.Testing;
using Compat.Text.Patterns;
using Xunit;

Dictionary<string, object?> before = ReadProcessSettings();
await using (TestKafka kafka = await TestKafka.StartAsync())
{
    using var http = new HttpClient();
    await kafka.Topic("orders").ProduceAsync("42", "tea");
    await Task.WhenAll(http.GetStringAsync($"{kafka.SchemaRegistryUrl}/subjects"), http.GetStringAsync($"{kafka.ConsoleUrl}/api/v1/topics"));

    TestKafka second = await TestKafka.StartAsync();
    await second.DisposeAsync();
    Assert.Equal(256, ReadMinThreads());
}

MatchLargePattern();
Assert.Empty(ReadProcessSettings().Except(before));
ScanLoadedTypes();
CheckExclusionFromCoverage();
CheckCompletion();

await using (await TestKafka.StartAsync())
{
    ThreadPool.SetMinThreads(300, 1);
}

Assert.Equal(300, ReadMinThreads());

static int ReadMinThreads()
{
    ThreadPool.GetMinThreads(out int workers, out _);
    return workers;
}

static Dictionary<string, object?> ReadProcessSettings() => new()
{
    ["minimum of threads"] = ReadMinThreads(),
    ["regex limit"] = AppContext.GetData("REGEX_NONBACKTRACKING_MAX_AUTOMATA_SIZE"),
    ["regex cache"] = Regex.CacheSize,
    ["GC"] = (GCSettings.LatencyMode, GCSettings.LargeObjectHeapCompactionMode),
    ["encodings"] = Encoding.GetEncodings().Length,
    ["culture"] = CultureInfo.DefaultThreadCurrentCulture,
    ["console"] = (Console.Out, Console.Error),
    ["directory"] = Environment.CurrentDirectory,

    // A failure must not print the values, which may be secret.
    ["environment"] = string.Join('\n', Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(each => $"{each.Key}={each.Value}").Order()).GetHashCode(),
    ["resource limits"] = ReadKernelLines("limits", "^Max"),
    ["signals"] = ReadKernelLines("status", "^(SigCgt|SigIgn|Umask)"),
};

static string ReadKernelLines(string file, string pattern) =>
    OperatingSystem.IsLinux() ? string.Join('\n', File.ReadLines($"/proc/self/{file}").Where(line => Regex.IsMatch(line, pattern))) : "";

static void MatchLargePattern()
{
    string names = string.Join('|', Enumerable.Range(0, 600).Select(number => $"{number}.orders-eu-west"));
    Assert.True(UserPattern.TryParse($"^({names})$", PatternDialect.Re2, out UserPattern? pattern, out _));
    Assert.True(pattern.Matches("599.orders-eu-west"));
}

// A scan loads further assemblies, which the application's next scan includes.
static void ScanLoadedTypes()
{
    HashSet<Assembly> scanned = [];
    while (AppDomain.CurrentDomain.GetAssemblies().FirstOrDefault(scanned.Add) is { } assembly)
    {
        assembly.GetTypes();
    }
}

static void CheckExclusionFromCoverage()
{
    Assert.NotNull(typeof(TestKafka).Assembly.GetCustomAttribute<ExcludeFromCodeCoverageAttribute>());
    foreach (string path in Directory.GetFiles(AppContext.BaseDirectory, "Compat.*.dll", SearchOption.AllDirectories))
    {
        using var image = new PEReader(File.OpenRead(path));
        Assert.All(
            image.ReadDebugDirectory().Where(entry => entry.IsPortableCodeView),
            entry => Assert.False(File.Exists(image.ReadCodeViewDebugDirectoryData(entry).Path), $"Coverage tools would find the symbols of {path}."));
    }
}

static void CheckCompletion()
{
    Type[] supported =
        [typeof(TestKafka), typeof(Compat.Wire.ErrorCode), typeof(Compat.Server.Hosting.BrokerStartException), typeof(Compat.Text.Settings.ConfigException)];
    Assert.All(supported, type => Assert.Null(type.GetCustomAttribute<EditorBrowsableAttribute>()));
    Assert.Equal(EditorBrowsableState.Never, typeof(UserPattern).GetCustomAttribute<EditorBrowsableAttribute>()?.State);
}
