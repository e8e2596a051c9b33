using Compat.Simulation.Choosing;
using Compat.Wire.Records;

namespace Compat.Simulation.Clients;

/// <summary>How producers compress their batches.</summary>
internal static class ClientCompression
{
    private const string Mixed = "mixed";

    private static readonly Choice Codec = new("client-compression", 25, "gzip", "snappy", "lz4", "zstd", Mixed, Mixed);
    private static readonly CompressionType[] Types = Enum.GetValues<CompressionType>();

    /// <summary>The compression of a producer's next batch.</summary>
    public static Compression Next(Choices choices, Random random) => choices.Pick(Codec) switch
    {
        null => Compression.None,
        Mixed => Compression.Of(Types[random.Next(Types.Length)]),
        var name => Compression.Of(Enum.Parse<CompressionType>(name, ignoreCase: true)),
    };
}
