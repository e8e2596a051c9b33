using Compat.Wire;

namespace Compat.Brokers.Metrics;

/// <summary>Counts requests with a metrics library. The host process supplies it; a broker in a test has none.</summary>
public interface IRequestMeter
{
    /// <summary>Counts a request. It runs on the response path, so it must be fast.</summary>
    /// <param name="api">The request's API.</param>
    /// <param name="version">The request's version.</param>
    /// <param name="totalTimeMs">Milliseconds from arrival to response, including waits.</param>
    void Count(ApiKey api, short version, double totalTimeMs);

    /// <summary>Writes all counts in the Prometheus text format.</summary>
    Task WriteAsync(Stream output, CancellationToken cancellation);
}
