namespace Compat.Server.Commands;

/// <summary>The name that the program was called by.</summary>
internal static class ProgramName
{
    /// <summary>Puts the name of a link before the arguments if it is one of Redpanda's programs.</summary>
    public static string[] WithCommand(string name, string[] arguments) => name is "redpanda" or "rpk" ? [name, .. arguments] : arguments;
}
