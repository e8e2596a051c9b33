namespace Compat.Server.States;

/// <summary>The cluster of a save or a restore is not one process of this machine, so the command has to reach it as a client.</summary>
internal sealed class OtherClusterException(string address) : IOException($"The cluster at {address} is not one process of this machine.")
{
    public string Address => address;
}
