using System.Net;
using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>Windows repeats a refused SYN for two seconds. The loopback interface loses no packets, so it needs no repetition.</summary>
internal static class LoopbackRefusal
{
    // SIO_TCP_INITIAL_RTO, and TCP_INITIAL_RTO_NO_SYN_RETRANSMISSIONS.
    private const int SetInitialTimeout = unchecked((int)0x98000011);
    private const byte NoRetransmissions = 0xFE;

    /// <summary>Makes a connection to a closed loopback port fail at once. Call it before the socket connects.</summary>
    public static void MakeImmediate(Socket socket, IPAddress target)
    {
        // Earlier versions read the constant as a number of retransmissions.
        if (!OperatingSystem.IsWindowsVersionAtLeast(10, 0, 16299) || !IPAddress.IsLoopback(target))
        {
            return;
        }

        // TCP_INITIAL_RTO_PARAMETERS: an unspecified round-trip time, the retransmissions, and padding.
        byte[] parameters = [0xFF, 0xFF, NoRetransmissions, 0];
        try
        {
            socket.IOControl(SetInitialTimeout, parameters, null);
        }
        catch (SocketException)
        {
            // Without the option, a refusal only takes longer.
        }
    }
}
