using System.Text;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Checking.Applications;

/// <summary>The NuGet packages of an application, from the lists that its build leaves beside the program and in the project.</summary>
internal static class DotnetPackages
{
    public static bool Contain(IReadOnlyList<string> command, string package)
    {
        // Without --project, dotnet run uses the working directory.
        bool runsHere = command.Contains("run") && !command.Contains("--project");
        IEnumerable<string> paths = runsHere ? ["."] : command;
        return paths.SelectMany(ListsOf).Any(list => Names(list, package));
    }

    private static string[] ListsOf(string path) => Path.GetExtension(path) switch
    {
        ".dll" or ".exe" => [Path.ChangeExtension(path, "deps.json")],
        ".csproj" or ".fsproj" => [AssetsIn(Path.GetDirectoryName(path))],
        _ => [$"{path}.deps.json", AssetsIn(path)],
    };

    private static string AssetsIn(string? folder) => Path.Join(folder, "obj", "project.assets.json");

    private static bool Names(string list, string package)
    {
        try
        {
            byte[] json = HostMachine.CreateStorage().ReadAllBytes(list) ?? [];
            return Encoding.UTF8.GetString(json).Contains($"\"{package}/", StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Most words of a command name no program.
            return false;
        }
    }
}
