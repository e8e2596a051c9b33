using System.Text.Json.Nodes;

namespace Compat.Images.Tests.Containers;

/// <summary>A target of the Dockerfile, built by buildah with the release's binary on the images of scripts/image-base.sh.</summary>
internal sealed class BuiltImage(string name, JsonNode config)
{
    private static readonly Lazy<Task<BuiltImage>> DefaultImage = new(() => BuildAsync("default", []));

    public static Task<BuiltImage> Default => DefaultImage.Value;

    /// <summary>The command line of buildah, up to its subcommand.</summary>
    public static string[] Buildah => ["env", $"CONTAINERS_STORAGE_CONF={Store}/storage.conf", "buildah"];

    public string Name => name;

    public string[] Environment => Strings(config["Env"]);

    public string[] Entrypoint => Strings(config["Entrypoint"]);

    public string[] HealthCheck => Strings(config["Healthcheck"]!["Test"])[1..];

    private static string Store => Variable("COMPAT_IMAGE_STORE");

    public static Task<BuiltImage> BuildAsync(string target) => BuildAsync(target, ["--target", target]);

    /// <summary>Runs buildah and returns its output. The test fails if buildah fails.</summary>
    public static async Task<string> BuildahAsync(params string[] arguments)
    {
        (int exitCode, string output, string error) = (await ChildProcess.RunAsync(Buildah[0], [.. Buildah[1..], .. arguments]))!.Value;
        Assert.True(exitCode == 0, $"buildah {string.Join(' ', arguments)}: {exitCode}\n{output}\n{error}");
        return output.Trim();
    }

    /// <summary>The bytes of an image's uncompressed layers.</summary>
    public static async Task<long> SizeAsync(string image) =>
        JsonNode.Parse((string)(await InspectAsync(image))["Manifest"]!)!["layers"]!.AsArray().Sum(layer => (long)layer!["size"]!);

    private static async Task<BuiltImage> BuildAsync(string tag, string[] options)
    {
        string name = $"localhost/{tag}";
        await BuildahAsync(
        [
            "bud", "--isolation", "chroot", "--format", "docker", "--pull-never", "--tag", name, .. options,
            "--build-arg", "BASE=localhost/system", "--build-arg", "MINIMAL_BASE=localhost/base", "--build-arg", "BINARY=released",
            "--build-context", $"release={Path.GetDirectoryName(Variable("COMPAT_NATIVE_BINARY"))}", Paths.Repository,
        ]);
        return new BuiltImage(name, (await InspectAsync(name))["Docker"]!["config"]!);
    }

    private static async Task<JsonNode> InspectAsync(string image) => JsonNode.Parse(await BuildahAsync("inspect", "--type", "image", image))!;

    private static string[] Strings(JsonNode? array) => [.. array!.AsArray().Select(item => (string)item!)];

    private static string Variable(string variable)
    {
        string? value = System.Environment.GetEnvironmentVariable(variable);
        Assert.SkipWhen(string.IsNullOrEmpty(value), $"{variable} is not set; see scripts/image-base.sh");
        return value;
    }
}
