using Compat.Cluster.Tests.Histories;

namespace Compat.Simulation.Clients;

/// <summary>The values of the batches whose retries lasted longer than the expiry of producers. Only they may be written twice.</summary>
internal sealed class LateValues
{
    private readonly List<long> _values = [];

    public void Add(IEnumerable<long> values) => _values.AddRange(values);

    /// <summary>Whether an anomaly is a duplicate of such a value. The checkers begin its description with the value.</summary>
    public bool Explains(Anomaly anomaly)
    {
        if (anomaly.Kind != AnomalyKind.Duplicate || !_values.Exists(value => anomaly.Description.StartsWith($"{value} is at ", StringComparison.Ordinal)))
        {
            return false;
        }

        Reach.Mark("model: an expired producer has a duplicate");
        return true;
    }
}
