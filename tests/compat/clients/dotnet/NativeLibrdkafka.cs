using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Compat.Load.Librdkafka;
using Confluent.Kafka;

namespace Compat.Clients;

/// <summary>
/// Makes Confluent.Kafka load the librdkafka of its own package. The package's first choice on Linux wants a soname of
/// libsasl2 that only some distributions have; where it is missing, the name falls through to whatever librdkafka the
/// system has, years older, without a word. The second choice in the package has no such dependency. What calls the library's C interface gets the same.
/// </summary>
internal static class NativeLibrdkafka
{
    /// <summary>What every test that uses the library must find in <see cref="Library.VersionString"/>.</summary>
    public const string ExpectedVersion = "2.16.0";

    [ModuleInitializer]
    internal static void Initialize()
    {
        if (OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Architecture.X64)
        {
            NativeLibrary.SetDllImportResolver(typeof(Library).Assembly, Resolve);
            NativeLibrary.SetDllImportResolver(typeof(NativeMethods).Assembly, Resolve);
        }
    }

    private static nint Resolve(string name, Assembly assembly, DllImportSearchPath? searchPath)
    {
        // A program with a runtime of its own has the library beside it.
        string[] paths = [Path.Combine("runtimes", "linux-x64", "native", "centos8-librdkafka.so"), "centos8-librdkafka.so"];
        return name == "librdkafka" && paths.Select(path => Path.Combine(AppContext.BaseDirectory, path)).FirstOrDefault(File.Exists) is { } found
            ? NativeLibrary.Load(found)
            : nint.Zero;
    }
}
