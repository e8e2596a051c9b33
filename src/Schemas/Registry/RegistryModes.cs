namespace Compat.Schemas.Registry;

/// <summary>The modes of subjects and contexts.</summary>
internal static class RegistryModes
{
    public const string ReadWrite = "READWRITE";
    public const string Import = "IMPORT";

    /// <summary>Like IMPORT, for a registry that mirrors another.</summary>
    public const string Forward = "FORWARD";

    public static bool IsKnown(string? mode) => mode == ReadWrite || IsReadOnly(mode) || TakesIds(mode);

    public static bool IsReadOnly(string? mode) => mode is "READONLY" or "READONLY_OVERRIDE";

    public static bool TakesIds(string? mode) => mode is Import or Forward;
}
