namespace Compat.Text.Settings;

/// <summary>The base of records that declare settings with a <see cref="SettingReader"/> parameter named <c>Read</c>.</summary>
public abstract record SettingSet
{
    /// <summary>Without this member, the compiler would store the parameter in a property and compare it in <c>Equals</c>.</summary>
    protected SettingReader Read => default;

    /// <summary>Declares a broker setting that limits what a group can set.</summary>
    protected static ConfigDefinition Bound(string name, int @default, ConfigRule rule, string description) => new(name, ConfigType.Int, @default, rule, description);
}
