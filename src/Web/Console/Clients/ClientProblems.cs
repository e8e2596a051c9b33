using Compat.Brokers.Clients;
using Compat.Web.Console.Api;
using Compat.Web.Console.Faults;
using Compat.Web.Console.Problems;

namespace Compat.Web.Console.Clients;

/// <summary>The overview's lines about clients: each injected fault with the clients that it has hit, then the clients that have another trouble.</summary>
internal static class ClientProblems
{
    private const int MaxVictims = 3;

    public static async Task<List<Problem>> FindAsync(ConsoleCall call)
    {
        Task<ClusterFaults> faults = ClusterFaults.ReadIfAllowedAsync(call);
        return Find(await ClusterClients.ReadAsync(call, new ClientQuery()), await faults);
    }

    private static List<Problem> Find(ClusterClients clients, ClusterFaults faults)
    {
        List<Problem> problems = [];
        foreach (FaultEntry fault in (FaultEntry[])[.. faults.All.FindAll(each => each.Active), .. faults.All.FindAll(each => !each.Active)])
        {
            // Half of the lines are left for other troubles.
            if (problems.Count < Problem.Limit / 2 && Describe(fault, clients) is { } problem)
            {
                problems.Add(problem);
            }
        }

        // A fault that is listed has its line above, and clients with the same cause share a line.
        bool hasFaults = problems.Count > 0;
        List<ClientSummary> rest = clients.Clients.FindAll(
            each => each.Trouble is { IsBrief: false } && !(hasFaults && each.Trouble.Reason == Reasons.Fault));
        while (problems.Count < Problem.Limit && rest is [{ Trouble: { } trouble } client, ..])
        {
            int others = rest.RemoveAll(each => each.Trouble!.Message == trouble.Message) - 1;
            string more = others > 0 ? $" The same holds for {Wording.Count(others, "other client")}." : "";
            string message = $"{client.Identity.Name} {trouble.Summary}. {trouble.Message}{more}";
            problems.Add(new Problem(message, trouble.Remedy ?? RemedyOf(trouble), LinkTo(client))
            {
                Code = "client",
                Severity = trouble.Severity,
                Cause = trouble.Cause,
                Names = NamesIn(client, trouble),
            });
        }

        return problems;
    }

    /// <summary>Null for a fault that is used up and has not hit a client recently.</summary>
    private static Problem? Describe(FaultEntry fault, ClusterClients clients)
    {
        List<string> victims = [];
        List<LinkedName> names = [new($"fault {fault.Id}", "faults")];
        ClientSummary? first = null;
        int count = 0;
        foreach (ClientSummary client in clients.Clients)
        {
            string? victim = client.Connections.Find(each => each.Wait?.Fault == fault.Id && fault.IsOn(each.Broker))?.Wait is { } wait
                ? $"{client.Identity.Name} (waits {Wording.Duration(wait.WaitedMs)} on {ClientTroubles.Describe(wait.Api, wait.Topic, wait.Group)})"
                : client.Requests.FindLast(each => each.Fault == fault.Id && fault.IsOn(each.Broker) && (fault.Active || each.LastAt > clients.Now - ClientTroubles.RecentMs)) is { } request
                ? $"{client.Identity.Name} ({ClientTroubles.Describe(request.Api, request.Topic, request.Group)})"
                : null;
            if (victim is not null && count++ < MaxVictims)
            {
                victims.Add(victim);
                names.Add(new(client.Identity.Name, LinkTo(client)));
                first ??= client;
            }
        }

        string hit = count > 0 ? $"It has hit {string.Join(", ", victims)}{(count > MaxVictims ? $" and {Wording.Count(count - MaxVictims, "other client")}" : "")}."
            : fault.Hits > 0 ? $"It has hit {Wording.Count(fault.Hits, "request")}."
            : "It has hit no request yet.";
        return !fault.Active && first is null ? null : new Problem(
            $"Injected fault {fault.Id} {fault.Description}. {hit}",
            fault.Active ? "End it on the Faults page." : "It is used up, and hits no further request.",
            first is null ? "faults" : LinkTo(first))
        {
            Code = "fault",
            Severity = fault.Active ? Severity.Warning : Severity.Hint,
            Names = names,
        };
    }

    private static List<LinkedName> NamesIn(ClientSummary client, Trouble trouble)
    {
        List<LinkedName> names = [new(client.Identity.Name, LinkTo(client))];
        if (trouble is { Topic: { } topic, Reason: not Reasons.UnknownTopic })
        {
            names.Add(new(topic, Problem.LinkTo("topics", topic)));
        }
        else if (trouble is { Topic: null, Group: { } group })
        {
            names.Add(new(group, Problem.LinkTo("groups", group)));
        }

        return names;
    }

    private static string LinkTo(ClientSummary client) => Problem.LinkTo("clients", client.Identity.Id);

    private static string RemedyOf(Trouble trouble) => trouble.Reason switch
    {
        Reasons.Fault => "End the fault, if it is still on.",
        Reasons.Replicas or Reasons.Uncommitted => "Start the missing brokers, or lower the topic's min.insync.replicas.",
        Reasons.Join => "Resume or stop the member that the group waits for.",
        Reasons.Quota => $"Raise {trouble.Setting} with kafka-configs, or slow the client down.",
        Reasons.UnknownTopic => "Create the topic or partition, or correct it in the client.",
        Reasons.Denied => "Grant the right with kafka-acls.",
        Reasons.TooLarge => $"Send less at once, or raise {trouble.Setting}.",
        Reasons.Unreachable => "Set advertised.listeners to an address that this client can reach.",
        Reasons.Login when trouble.Setting == "sasl.jaas.config" => "Check the client's user name and password.",
        Reasons.Tls when trouble.Setting == "ssl.keystore.location" =>
            "Give the client a certificate that the broker trusts: ssl.keystore.location, or ssl.certificate.location and ssl.key.location in librdkafka.",
        Reasons.Tls when trouble.Setting == "ssl.truststore.location" => "Check that each side trusts the other's certificate.",
        Reasons.NotReading => "Resume the client's process.",
        _ => trouble.Setting is null ? "The client's page lists its requests." : $"Check {trouble.Setting}.",
    };
}
