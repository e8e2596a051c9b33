using Compat.Client.Cluster;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Console.Transactions;

/// <summary>Lists open transactions and aborts one.</summary>
internal static class TransactionRoutes
{
    /// <summary>The age at which an open transaction is a problem.</summary>
    private const int LongMs = 5000;

    public static void Add(RouteTable routes)
    {
        routes.Get("transactions", ListAsync);
        routes.Post("transactions/{id}/abort", AbortAsync);
    }

    public static async Task<List<Problem>> FindProblemsAsync(ConsoleCall call) => (await new TransactionReader(call).ListAsync(Problem.Limit, LongMs)).ConvertAll(each => new Problem(
        $"Transaction {ConsoleException.Quote(each.Id)} has been open for {Words.Duration(each.AgeMs)} and {each.Effect}.",
        each.IsOngoing
            ? $"Commit it in its producer, or abort it here. The broker aborts it in {Words.Duration(each.LeftMs)}."
            : "It is decided, and ends when all its partitions can be written. Start the brokers that are down.",
        "transactions"));

    private static async Task ListAsync(ConsoleCall call)
    {
        var reader = new TransactionReader(call);
        List<OpenTransaction> transactions = await reader.ListAsync(call.Limit(100));
        await call.ReplyAsync(json =>
        {
            json.WriteObjects("transactions", transactions, transaction =>
            {
                transaction.Write(json);
                json.WriteBoolean("mayAbort", transaction.IsOngoing && call.Caller.CanChange && call.Caller.May(AclOperation.Write, AclResourceType.TransactionalId, transaction.Id));
            });
            json.WriteNumber("total", reader.Total);
            json.WriteTexts("missing", reader.Missing);
        });
    }

    private static async Task AbortAsync(ConsoleCall call)
    {
        string id = call.Path("id");
        call.Caller.Demand(AclOperation.Write, AclResourceType.TransactionalId, id);
        call.Json.AllowOnly("started");
        long? started = call.Json.Number("started");
        OpenTransaction transaction = await new TransactionReader(call).FindAsync(id);
        string name = ConsoleException.Quote(id);
        if (!transaction.IsOngoing || (started is not null && started != transaction.StartedMs))
        {
            throw ConsoleException.Of(
                ErrorCode.InvalidTxnState, transaction.IsOngoing ? $"That transaction has ended, and {name} has begun another one." : $"The transaction of {name} is already decided.");
        }

        if (!call.DryRun)
        {
            // As for a new producer with this id, the coordinator raises the epoch and answers when every partition has its abort marker.
            var request = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = transaction.TimeoutMs };
            try
            {
                KafkaException.ThrowIfError((await call.Client.SendAsync(Destination.Transaction(id), request, call.Aborted)).ErrorCode, $"transactional id {id}");
            }
            catch (KafkaException e) when (e.Error == ErrorCode.RequestTimedOut)
            {
                throw ConsoleException.Of(e.Error, $"The abort is not complete: {e.Message}. If the list shows PrepareAbort, it ends when all its partitions can be written.");
            }
        }

        await call.ReplyPlanAsync(
            $"Abort the transaction of {name}, which {transaction.Effect}. Committed readers skip its records and go on. Its producer is fenced, so the application needs a new one.",
            ["kafka-transactions", "--bootstrap-server", call.Bootstrap, "forceTerminateTransaction", "--transactionalId", id],
            transaction.Write);
    }
}
