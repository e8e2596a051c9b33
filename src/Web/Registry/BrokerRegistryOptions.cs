using Compat.Brokers.Configuration;
using Compat.Schemas.Registry;
using Microsoft.Extensions.Logging;

namespace Compat.Web.Registry;

/// <summary>Turns a broker's settings into the options of its registry.</summary>
internal static partial class BrokerRegistryOptions
{
    public static RegistryOptions From(RegistryConfig config, ILogger logger) => new()
    {
        DefaultCompatibility = config.DefaultCompatibility,
        ValidatesNewSchemas = config.ValidatesNewSchemas,
        MaxRecordBytes = SchemasTopic.MaxRecordBytes,
        Warn = warning => LogWarning(logger, warning),
    };

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
