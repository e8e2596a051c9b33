using System.Collections.Concurrent;
using System.Net;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Tests;

/// <summary>A node in memory that negotiates as Kafka 2.1 does, accepts any PLAIN login, and can fail at any request.</summary>
internal sealed class ScriptedPeer : IChannelDialer
{
    /// <summary>The number of the request that gets <see cref="Fault"/>, counted from 1 over all connections.</summary>
    public int FailsAt { get; init; }

    public string Fault { get; init; } = "";

    public int ThrottleMs { get; set; }

    /// <summary>With a session, the node serves SaslAuthenticate version 1, as Kafka 2.2 does.</summary>
    public long SessionMs { get; init; }

    public ConcurrentQueue<ApiKey> Requests { get; } = [];

    private short AuthenticateVersion => (short)(SessionMs > 0 ? 1 : 0);

    public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
    {
        var address = new IPEndPoint(IPAddress.Loopback, port);
        (MemoryChannel client, MemoryChannel server) = MemoryChannel.CreatePair(address, address);
        _ = ServeAsync(server);
        return new(new DialResult(client, null));
    }

    private async Task ServeAsync(MemoryChannel server)
    {
        using MemoryChannel channel = server;
        var frames = new FrameReader(channel);
        while (await frames.ReadAsync(1024) is { } frame)
        {
            var reader = new WireReader(frame.Memory);
            RequestHeader header = RequestHeader.Read(ref reader);
            Requests.Enqueue(header.Key);
            if (header.Key == ApiKey.SaslAuthenticate && header.Version > AuthenticateVersion)
            {
                return;
            }

            string fault = Requests.Count == FailsAt ? Fault : "";
            byte[] response = fault switch
            {
                "close" or "silence" => [],
                "half" => ResponseTo(header)[..6],
                "malformed" => [0, 0, 0, 1, 0],
                "length" => [255, 255, 255, 0],
                _ => ResponseTo(header),
            };
            await channel.SendAsync([response]);
            if (fault is "close" or "half")
            {
                return;
            }
        }
    }

    private byte[] ResponseTo(RequestHeader header)
    {
        if (header is { Key: ApiKey.ApiVersions, Version: > 2 })
        {
            return ResponseFrame.Encode(header, new ApiVersionsResponse { ErrorCode = ErrorCode.UnsupportedVersion }, version: 0);
        }

        IWireMessage response = header.Key switch
        {
            ApiKey.SaslHandshake => new SaslHandshakeResponse(),
            ApiKey.SaslAuthenticate => new SaslAuthenticateResponse { SessionLifetimeMs = SessionMs },
            ApiKey.ListGroups => new ListGroupsResponse { ThrottleTimeMs = ThrottleMs },
            _ => new ApiVersionsResponse
            {
                ApiKeys =
                [
                    new() { ApiKey = (short)ApiKey.ListGroups, MaxVersion = 2 },
                    new() { ApiKey = (short)ApiKey.SaslAuthenticate, MaxVersion = AuthenticateVersion },
                ],
            },
        };
        return ResponseFrame.Encode(header, response, header.Version);
    }
}
