using System.Runtime.InteropServices;

namespace Compat.Brokers.Clients;

/// <summary>The latest reports, up to a limit. A repetition only counts, and a client that fills the log displaces its own reports first.</summary>
internal sealed class RequestLog(int limit)
{
    /// <summary>The longest pause between two requests that share a report.</summary>
    public const int RepeatMs = 60_000;

    // Ordered by the last time.
    private readonly List<RequestReport> _reports = [];

    // The hash codes of each report and of its client. A rebalance of many groups fills the log, and a search of the reports themselves is slow.
    private readonly List<int> _hashes = [];
    private readonly List<int> _clientHashes = [];

    /// <summary>Adds a report. The caller must not change it afterwards.</summary>
    public void Add(RequestReport report)
    {
        int clientHash = report.Client.Id.GetHashCode(StringComparison.Ordinal);
        int hash = HashCode.Combine(report.Client.Id, report.Api, report.Topic, report.Group, report.Error);
        lock (_reports)
        {
            int replaced = FindRepeated(report, hash);
            if (replaced >= 0)
            {
                // The new report stays, because it has the present values of the settings.
                (report.Count, report.FirstAt) = (_reports[replaced].Count + 1, _reports[replaced].FirstAt);
            }
            else if (_reports.Count == limit)
            {
                ReadOnlySpan<int> clients = CollectionsMarshal.AsSpan(_clientHashes);
                replaced = clients.Count(clientHash) >= limit / 10 ? Math.Max(0, clients.IndexOf(clientHash)) : 0;
            }

            if (replaced >= 0)
            {
                _reports.RemoveAt(replaced);
                _hashes.RemoveAt(replaced);
                _clientHashes.RemoveAt(replaced);
            }

            _reports.Add(report);
            _hashes.Add(hash);
            _clientHashes.Add(clientHash);
        }
    }

    public void CopyTo(List<RequestReport> reports, ClientQuery query)
    {
        lock (_reports)
        {
            foreach (RequestReport report in _reports)
            {
                if (query.Matches(report.Client) && (query.Topic ?? report.Topic) == report.Topic)
                {
                    reports.Add(report.Copy());
                }
            }
        }
    }

    private int FindRepeated(RequestReport report, int hash)
    {
        ReadOnlySpan<int> hashes = CollectionsMarshal.AsSpan(_hashes);
        for (int i = hashes.LastIndexOf(hash); i >= 0 && _reports[i].LastAt >= report.LastAt - RepeatMs; i = hashes[..i].LastIndexOf(hash))
        {
            RequestReport earlier = _reports[i];
            if (earlier.Client.Id == report.Client.Id && earlier.Api == report.Api && earlier.Topic == report.Topic && earlier.Group == report.Group
                && earlier.Error == report.Error && earlier.Reason == report.Reason && earlier.Fault == report.Fault && earlier.Setting == report.Setting)
            {
                return i;
            }
        }

        return -1;
    }
}
