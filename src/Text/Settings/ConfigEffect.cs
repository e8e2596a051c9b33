namespace Compat.Text.Settings;

/// <summary>Whether a setting works here, has no effect, or allows only its default.</summary>
/// <param name="Reason">Why the setting does not do what its description says; empty if it does.</param>
/// <param name="IsOnlyDefault">Whether other values are refused, because ignoring them would be unsafe.</param>
public readonly record struct ConfigEffect(string Reason, bool IsOnlyDefault = false)
{
    /// <summary>True if the setting does what its description says.</summary>
    public bool IsImplemented => Reason.Length == 0;
}
