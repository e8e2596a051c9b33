using Compat.Brokers.Clients;
using Compat.Brokers.Faults;
using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>The faults that have hit no request, including removed ones. It keeps the first <see cref="FaultList.Limit"/>.</summary>
internal sealed class MissedFaults
{
    private const int MaxNames = 5;

    private readonly List<Fault> _faults = [];

    public void Add(Fault fault)
    {
        lock (_faults)
        {
            _faults.RemoveAll(other => other.Hits > 0);
            if (!fault.IsOptional && _faults.Count < FaultList.Limit)
            {
                _faults.Add(fault);
            }
        }
    }

    /// <summary>A warning for each, with the likely reason.</summary>
    /// <param name="kafka">The cluster, whose traffic shows the reason.</param>
    /// <param name="forgets">Whether these faults are never described again.</param>
    public List<string> Describe(TestKafka kafka, bool forgets)
    {
        List<Fault> missed;
        lock (_faults)
        {
            missed = _faults.FindAll(fault => fault.Hits == 0);
            if (forgets)
            {
                _faults.Clear();
            }
        }

        return missed.ConvertAll(fault => $"The fault that {FaultText.Describe(fault)} never hit. {Explain(fault, kafka.Traffic)}");
    }

    private static string Explain(Fault fault, IReadOnlyList<KafkaRequest> traffic)
    {
        if (fault.Matches > 0)
        {
            return $"Only {Report.Count(fault.Matches, "request")} matched, which its limits spared.";
        }

        if (fault.IsForRegistry)
        {
            return "No such request came while it was active. Clients cache schemas, so add the fault before their first use.";
        }

        List<KafkaRequest> requests = [.. traffic.Where(request => fault.Api is null || (short)request.Api == (short)fault.Api)];
        if (requests.Count == 0)
        {
            string seen = traffic.Count == 0
                ? "No client sent a request."
                : $"Clients sent no {fault.Api} request, but {Names(traffic, each => [$"{each.Api}"])}.";
            return $"{seen} Faults do not hit the test's own operations.";
        }

        return Narrow(requests, "topic", fault.Topic, request => request.Topics)
            ?? Narrow(requests, "client id", fault.ClientId, request => [request.Client])
            ?? Narrow(requests, "broker", fault.Broker is { } id ? $"{id}" : null, request => [$"{request.Broker}"])
            ?? ExplainMatching(fault, requests[^1]);
    }

    private static string ExplainMatching(Fault fault, KafkaRequest last) => (fault.Partitions, last.Fault) switch
    {
        (_, not null) => "Another fault hit the last such request, and only the oldest fault applies.",
        (not null, _) => "No request named these partitions while it was active.",
        _ => "Such requests came only while it was not active. Add it earlier, or wait for its hit.",
    };

    /// <summary>Removes the requests that a filter excludes. Returns the reason if it excludes all.</summary>
    private static string? Narrow(List<KafkaRequest> requests, string filter, string? wanted, Func<KafkaRequest, IEnumerable<string>> valuesOf)
    {
        string seen = Names(requests, valuesOf);
        requests.RemoveAll(request => wanted is not null && !valuesOf(request).Contains(wanted));
        if (requests.Count > 0)
        {
            return null;
        }

        return seen.Length == 0 ? $"These requests name no {filter}, so remove that filter." : $"These requests had another {filter}: {seen}.";
    }

    private static string Names(IEnumerable<KafkaRequest> requests, Func<KafkaRequest, IEnumerable<string>> valuesOf) =>
        string.Join(", ", requests.Reverse().SelectMany(valuesOf).Distinct().Take(MaxNames));
}
