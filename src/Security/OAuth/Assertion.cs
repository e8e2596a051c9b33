using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Compat.Platform.Files;
using Compat.Security.Configuration;

namespace Compat.Security.OAuth;

/// <summary>A short-lived token that a node signs itself to authenticate to its identity provider.</summary>
internal sealed class Assertion(AssertionConfig config, SettingFiles files, TimeProvider time)
{
    private const int IdBytes = 16;

    /// <summary>Creates an assertion, or reads the pre-generated one. The files are read each time, because they may change.</summary>
    /// <exception cref="FormatException">A file cannot be used.</exception>
    public string Make()
    {
        try
        {
            if (config.ReadyFile is { } ready)
            {
                return files.ReadText(ready).Trim();
            }

            JsonElement template = config.TemplateFile is { } path
                ? JsonText.TryReadObject(Encoding.UTF8.GetBytes(files.ReadText(path))) ?? throw new FormatException($"{path}: it is not a JSON object")
                : default;
            string text = WebToken.Write(
                Write(template, "header", [], json =>
                {
                    json.WriteString("alg", config.Algorithm);
                    json.WriteString("typ", "JWT");
                }, ["alg", "typ"]),
                Write(template, "payload", config.Claims, WriteTimes, ["iat", "exp", "nbf", "jti"]));
            return $"{text}.{Base64Url.EncodeToString(Sign(Encoding.ASCII.GetBytes(text)))}";
        }
        catch (Exception e) when (e is IOException or CryptographicException or ArgumentException)
        {
            throw new FormatException(e is IOException ? e.Message : $"{config.KeyFile}: {e.Message.TrimEnd('.')}", e);
        }
    }

    /// <summary>Writes the header or payload. The template overrides the settings, and generated members override both.</summary>
    private static byte[] Write(JsonElement template, string part, IReadOnlyList<(string Name, string Value)> given, Action<Utf8JsonWriter> writeMade, string[] made) =>
        JsonText.WriteObject(json =>
        {
            List<JsonProperty> members = template.ValueKind == JsonValueKind.Object && template.TryGetProperty(part, out JsonElement own) && own.ValueKind == JsonValueKind.Object
                ? [.. own.EnumerateObject().Where(member => !made.Contains(member.Name))] : [];
            foreach ((string name, string value) in given.Where(claim => members.All(member => member.Name != claim.Name)))
            {
                json.WriteString(name, value);
            }

            members.ForEach(member => member.WriteTo(json));
            writeMade(json);
        });

    private void WriteTimes(Utf8JsonWriter json)
    {
        DateTimeOffset now = time.GetUtcNow();
        json.WriteNumber("iat", now.ToUnixTimeSeconds());
        json.WriteNumber("exp", (now + config.Life).ToUnixTimeSeconds());
        json.WriteNumber("nbf", (now - config.ValidBefore).ToUnixTimeSeconds());
        if (config.HasId)
        {
            json.WriteString("jti", Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(IdBytes)));
        }
    }

    private byte[] Sign(byte[] text)
    {
        string pem = files.ReadText(config.KeyFile);
        if (config.Algorithm == "ES256")
        {
            using var ecdsa = ECDsa.Create();
            Import(ecdsa, pem);
            return ecdsa.SignData(text, HashAlgorithmName.SHA256);
        }

        using var rsa = RSA.Create();
        Import(rsa, pem);
        return rsa.SignData(text, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
    }

    private void Import(AsymmetricAlgorithm key, string pem)
    {
        if (config.Passphrase is null)
        {
            key.ImportFromPem(pem);
        }
        else
        {
            key.ImportFromEncryptedPem(pem, config.Passphrase);
        }
    }
}
