using Compat.Brokers.Hosting;
using Compat.Web.Console.Api;
using Compat.Web.Console.Broker;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Connect;
using Compat.Web.Console.DeadLetters;
using Compat.Web.Console.Faults;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Overview;
using Compat.Web.Console.Problems;
using Compat.Web.Console.Records;
using Compat.Web.Console.Schemas;
using Compat.Web.Console.Topics;
using Compat.Web.Console.Trace;
using Compat.Web.Console.Transactions;
using Compat.Web.Console.Why;

namespace Compat.Web.Console.Hosting;

/// <summary>The routes of all areas.</summary>
internal static class RouteList
{
    public static RouteTable Create(ConsoleHost host)
    {
        var routes = new RouteTable(host);
        var groups = new GroupIndexReader();
        var deadLetters = new DeadLetterRoutes(routes.Own(new DeadLetterCounts()));
        var figures = new FigureReader(new LocalFigures(host));
        var parties = new TransactionParties(groups);
        var transactions = new TransactionRoutes(parties);

        // Causes come before their effects.
        ProblemFinder[] problems =
        [
            new TopicProblems().FindAsync,
            ClientProblems.FindAsync,
            transactions.FindProblemsAsync,
            new GroupProblems(groups).FindAsync,
            deadLetters.FindProblemsAsync,
        ];
        IndexRoute.Add(routes);
        new OverviewRoutes(figures, groups, problems).Add(routes);
        ConnectRoutes.Add(routes);
        new TopicRoutes(figures, groups).Add(routes);
        RecordRoutes.Add(routes);
        TraceRoute.Add(routes);
        new WhyRoutes(groups).Add(routes);
        new GroupRoutes(groups, new BlockedGroups(parties).FindAsync).Add(routes);
        ClientRoutes.Add(routes);
        transactions.Add(routes);
        deadLetters.Add(routes);
        FaultRoutes.Add(routes);
        SchemaRoutes.Add(routes);
        BrokerRoutes.Add(routes);
        return routes;
    }
}
