using Compat.Security.Configuration;
using Compat.Security.Sasl;

namespace Compat.Client.Cluster;

/// <summary>Recognizes the client settings of AWS's Java library for IAM logins.</summary>
internal static class IamSettings
{
    private const string Package = "software.amazon.msk.auth.iam.";
    private const string PayloadHandler = $"{Package}IAMClientCallbackHandler";
    private const string TokenHandler = $"{Package}IAMOAuthBearerLoginCallbackHandler";
    private const string ClientHandlerSetting = "sasl.client.callback.handler.class";
    private const string LoginHandlerSetting = "sasl.login.callback.handler.class";

    /// <summary>Whether the settings ask for an IAM login.</summary>
    public static bool AreIn(ClientSettings settings) => settings.Text("sasl.mechanism")?.ToUpperInvariant() switch
    {
        IamMechanism.MskName => true,
        OAuthConfig.Mechanism => settings.Text(LoginHandlerSetting) == TokenHandler,
        _ => false,
    };

    /// <summary>Whether a setting names a handler whose work this client does itself.</summary>
    public static bool IsKnownHandler(ClientSettings settings, string name) =>
        name is ClientHandlerSetting or LoginHandlerSetting && settings.Text(name) is PayloadHandler or TokenHandler;
}
