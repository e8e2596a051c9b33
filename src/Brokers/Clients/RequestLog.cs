namespace Compat.Brokers.Clients;

/// <summary>The latest reports, up to a limit. A repetition only counts, and a client that fills the log displaces its own reports first.</summary>
internal sealed class RequestLog(int limit)
{
    /// <summary>The longest pause between two requests that share a report.</summary>
    public const int RepeatMs = 60_000;

    // Ordered by the last time.
    private readonly List<RequestReport> _reports = [];

    /// <summary>Adds a report, which nobody may change afterwards.</summary>
    public void Add(RequestReport report)
    {
        lock (_reports)
        {
            if (TryRepeat(report))
            {
                return;
            }

            if (_reports.Count == limit)
            {
                _reports.RemoveAt(FindDisplaced(report.Client));
            }

            _reports.Add(report);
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

    private bool TryRepeat(RequestReport report)
    {
        for (int i = _reports.Count - 1; i >= 0 && _reports[i].LastAt >= report.LastAt - RepeatMs; i--)
        {
            RequestReport earlier = _reports[i];
            if (earlier.Client.Id == report.Client.Id && earlier.Api == report.Api && earlier.Topic == report.Topic && earlier.Group == report.Group
                && earlier.Error == report.Error && earlier.Reason == report.Reason && earlier.Fault == report.Fault && earlier.Setting == report.Setting)
            {
                // The new report stays, because it has the present values of the settings.
                (report.Count, report.FirstAt) = (earlier.Count + 1, earlier.FirstAt);
                _reports.RemoveAt(i);
                _reports.Add(report);
                return true;
            }
        }

        return false;
    }

    private int FindDisplaced(ClientIdentity client)
    {
        int oldest = 0;
        int count = 0;
        for (int i = _reports.Count - 1; i >= 0; i--)
        {
            if (_reports[i].Client.Id == client.Id)
            {
                oldest = i;
                count++;
            }
        }

        return count >= limit / 10 ? oldest : 0;
    }
}
