using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Security.Configuration;

/// <summary>The signed assertion by which a node identifies itself (RFC 7521). It is not a record, because a record would print a secret.</summary>
public sealed class AssertionConfig(SettingReader read)
{
    private const string ReadySetting = "sasl.oauthbearer.assertion.file";
    private const string KeySetting = "sasl.oauthbearer.assertion.private.key.file";
    private const string TemplateSetting = "sasl.oauthbearer.assertion.template.file";

    public string Algorithm { get; } = read.Text("sasl.oauthbearer.assertion.algorithm", "RS256", OneOfIgnoringCase("ES256", "RS256"),
        "Algorithm for signing assertions.").ToUpperInvariant();

    private readonly (string Name, string? Value)[] _claims =
    [
        ("aud", read.Text("sasl.oauthbearer.assertion.claim.aud", null, null, "Audience of an assertion.")),
        ("iss", read.Text("sasl.oauthbearer.assertion.claim.iss", null, null, "Issuer of an assertion.")),
        ("sub", read.Text("sasl.oauthbearer.assertion.claim.sub", null, null, "Subject of an assertion.")),
    ];

    public TimeSpan Life { get; } = TimeSpan.FromSeconds(read.Int("sasl.oauthbearer.assertion.claim.exp.seconds", 300, Between(0, 86400),
        "Lifetime of an assertion in seconds."));

    public bool HasId { get; } = read.Bool("sasl.oauthbearer.assertion.claim.jti.include", false,
        "Whether each assertion includes a unique id.");

    public TimeSpan ValidBefore { get; } = TimeSpan.FromSeconds(read.Int("sasl.oauthbearer.assertion.claim.nbf.seconds", 60, Between(0, 3600),
        "Time in seconds by which the start of an assertion's validity is backdated."));

    public string? ReadyFile { get; } = read.Text(ReadySetting, null, null,
        "File with a pre-generated assertion.").OrNull();

    public string KeyFile { get; } = read.Text(KeySetting, null, null,
        "File with the private key for signing assertions.") ?? "";

    public string? Passphrase { get; } = read.Password("sasl.oauthbearer.assertion.private.key.passphrase",
        "Passphrase of the private key for signing assertions.").OrNull();

    public string? TemplateFile { get; } = read.Text(TemplateSetting, null, null,
        "File with a template for assertions.").OrNull();

    /// <summary>The claims that the settings give.</summary>
    public IReadOnlyList<(string Name, string Value)> Claims => [.. _claims.Where(claim => !string.IsNullOrEmpty(claim.Value)).Select(claim => (claim.Name, claim.Value!))];

    /// <summary>Checks the files; null if the settings ask for no assertion.</summary>
    internal AssertionConfig? Resolve(AllowedSources allowed, bool isRequired)
    {
        if (ReadyFile is not null)
        {
            allowed.CheckFile(ReadySetting, ReadyFile);
            return this;
        }

        if (!isRequired && !Claims.Any(claim => claim.Name == "iss"))
        {
            return null;
        }

        allowed.CheckFile(KeySetting, KeyFile.OrNull() ?? throw new ConfigException(KeySetting, null, "a key is required to sign assertions"));
        allowed.CheckFile(TemplateSetting, TemplateFile);
        return this;
    }
}
