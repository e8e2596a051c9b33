using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Testing.Cluster;

/// <summary>
/// Loads src/Web with the ASP.NET Core that is installed beside the running .NET. A framework reference would make every test project depend on
/// ASP.NET Core, although only brokers with an HTTP port use it. The separate context keeps the project's own Microsoft.Extensions versions out of Kestrel.
/// </summary>
internal sealed class WebLoader(string framework) : AssemblyLoadContext(Web)
{
    private const string NotInProgram = "The native program passes in its own WebSites.";
    private const string Web = "Compat.Web";
    private const string WebFile = Web + ".dll";

    /// <summary>An assembly that only the shared framework has. The old Kestrel packages on NuGet do not.</summary>
    private const string Marker = "Microsoft.AspNetCore.Server.Kestrel.Transport.Quic.dll";

    private static readonly Lazy<AssemblyLoadContext?> Context = new(FindContext);

    /// <summary>Servers whose creation loads the assemblies.</summary>
    public static WebSites Sites => new(CreateMetrics, CreateRegistry, CreateConsole) { Require = feature => Require(feature) };

    private static IHttpServer CreateMetrics(Broker broker) =>
        FindFactory<Func<Broker, IHttpServer>>(Require(WebSites.Metrics), "Compat.Web.MetricsSite")(broker);

    private static IRegistryServer CreateRegistry(RegistryHost host) =>
        FindFactory<Func<RegistryHost, IRegistryServer>>(Require(WebSites.Registry), "Compat.Web.Registry.Hosting.RegistrySite")(host);

    private static IConsoleServer CreateConsole(ConsoleHost host) =>
        FindFactory<Func<ConsoleHost, IConsoleServer>>(Require(WebSites.Console), "Compat.Web.Console.Hosting.ConsoleSite")(host);

    /// <summary>Finds ASP.NET Core for a feature, without loading it.</summary>
    /// <exception cref="BrokerStartException">It is not installed.</exception>
    private static AssemblyLoadContext Require(string feature) => Context.Value ?? throw new BrokerStartException(
        $"{feature} needs the ASP.NET Core {Environment.Version.Major} runtime, which comes with the SDK of that version. Install it, "
        + "or add <FrameworkReference Include=\"Microsoft.AspNetCore.App\" /> to a self-contained test project.");

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = NotInProgram)]
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        // The broker passes types of these assemblies to the server, so both must use the same copy.
        if (assemblyName.Name is "Microsoft.Extensions.Logging.Abstractions" or "Microsoft.Extensions.DependencyInjection.Abstractions" or "System.IO.Pipelines")
        {
            // The name has no version, because the project's copy may be older than Kestrel's.
            return Default.LoadFromAssemblyName(new AssemblyName(assemblyName.Name));
        }

        if (assemblyName.Name == Web)
        {
            return LoadWeb();
        }

        string path = Path.Combine(framework, assemblyName.Name + ".dll");
        return Path.Exists(path) ? LoadFromAssemblyPath(path) : null;
    }

    /// <summary>The default context must not load this assembly. It lacks ASP.NET Core, so an application's scan of all loaded types would throw.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = NotInProgram)]
    private Assembly LoadWeb()
    {
        if (FindOwnFolder() is { } folder && Path.Exists(Path.Combine(folder, WebFile)))
        {
            return LoadFromAssemblyPath(Path.Combine(folder, WebFile));
        }

        // Only the default context can load from a single-file bundle, so scripts/isolate.cs embeds a copy.
        using Stream copy = typeof(WebLoader).Assembly.GetManifestResourceStream(WebFile)
            ?? throw new BrokerStartException($"{WebFile} is missing. Reference the package Compat.Testing instead of its project.");
        return LoadFromStream(copy);
    }

    /// <summary>The folder of this assembly; null in a single-file program.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "The callers handle an empty location.")]
    private static string? FindOwnFolder() => Path.GetDirectoryName(typeof(WebLoader).Assembly.Location);

    private static bool HostReferencesAspNetCore()
    {
        if (FindOwnFolder() is not null)
        {
            return AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") is string assemblies && assemblies.Contains(Marker, StringComparison.Ordinal);
        }

        // That list omits the assemblies of a bundle.
        try
        {
            Default.LoadFromAssemblyName(new AssemblyName(Path.GetFileNameWithoutExtension(Marker)));
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = NotInProgram)]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = NotInProgram)]
    private static T FindFactory<T>(AssemblyLoadContext context, string type)
        where T : Delegate => context.LoadFromAssemblyName(new AssemblyName(Web)).GetType(type)!.GetMethod("Create")!.CreateDelegate<T>();

    private static AssemblyLoadContext? FindContext()
    {
        if (HostReferencesAspNetCore())
        {
            return Default;
        }

        IStorage files = HostMachine.CreateStorage();
        string versions = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "Microsoft.AspNetCore.App"));
        string? latest = (files.DirectoryExists(versions) ? files.List(versions) : [])
            .Select(version => version.Name)
            .Where(version => version.StartsWith($"{Environment.Version.Major}.", StringComparison.Ordinal) && files.FileExists(Path.Combine(versions, version, Marker)))
            .MaxBy(version => Version.TryParse(version, out Version? released) ? released : new Version());
        return latest is null ? null : new WebLoader(Path.Combine(versions, latest));
    }
}
