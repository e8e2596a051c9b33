using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Simulation.Clients;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>No two producers get the same id and epoch, and the epochs of a transactional id rise.</summary>
internal sealed class EpochWitness(SimulationContext context) : Witness(context, TopicName.TransactionState)
{
    private const int TimeoutMs = 60_000;
    private const int FirstEpochs = 2;
    private const int QuestionsPerInit = 40;

    private readonly Dictionary<string, (long Id, short Epoch)> _latest = [];
    private readonly HashSet<long> _producerIds = [];
    private int _transactionalIds;

    protected override int Questions => _transactionalIds;

    public override async Task ChangeAsync()
    {
        for (int epochs = 0; epochs < FirstEpochs;)
        {
            epochs += await InitAsync(NameOf(_transactionalIds)) ? 1 : 0;
            await Application.PauseAsync();
        }

        _transactionalIds++;
        using PeerResult<InitProducerIdResponse> idempotent = await Client.AskAnyAsync(ClusterClient.Request(new InitProducerIdRequest { TransactionalId = null }));
        if (idempotent.IsAnswered && IsSuccess(idempotent.Response.ErrorCode, "InitProducerId"))
        {
            TakeNew(idempotent.Response.ProducerId, "an idempotent producer");
        }
    }

    // A new epoch replaces the record that may be damaged, so most questions only read.
    protected override Task<bool> AskAsync(int question) =>
        IsLossAllowed || Client.Random.Next(QuestionsPerInit) == 0 ? InitAsync(NameOf(question)) : DescribeAsync(NameOf(question));

    private static string NameOf(int number) => $"producer-{number}";

    private async Task<bool> DescribeAsync(string name)
    {
        (long Id, short Epoch) found = default;
        ErrorCode error = await new CoordinatorClient(Client, name, type: 1).AskAsync(
            ClusterClient.Request(new DescribeTransactionsRequest { TransactionalIds = [name] }),
            response => response.TransactionStates[0].ErrorCode,
            response => found = (response.TransactionStates[0].ProducerId, response.TransactionStates[0].ProducerEpoch));
        if (!IsSuccess(error, $"DescribeTransactions of {name}"))
        {
            return false;
        }

        (long Id, short Epoch) latest = _latest[name];
        Require(found.Id == latest.Id && found.Epoch >= latest.Epoch, $"{name} has the producer id and epoch {latest} and is described with {found}");
        return true;
    }

    private async Task<bool> InitAsync(string name)
    {
        (long Id, short Epoch) given = default;
        ErrorCode error = await new CoordinatorClient(Client, name, type: 1).AskAsync(
            ClusterClient.Request(new InitProducerIdRequest { TransactionalId = name, TransactionTimeoutMs = TimeoutMs }),
            response => response.ErrorCode,
            response => given = (response.ProducerId, response.ProducerEpoch));
        if (!IsSuccess(error, $"InitProducerId of {name}"))
        {
            return false;
        }

        // A new producer id does not fence the holder of the former one.
        bool mayBeNew = IsLossAllowed || Exemptions.MayHaveTornWrite(Context);
        bool isKnown = _latest.TryGetValue(name, out (long Id, short Epoch) former);
        Require(!isKnown || (given.Id == former.Id ? given.Epoch > former.Epoch : mayBeNew), $"{name} had the producer id and epoch {former} and gets {given}");
        if (!isKnown || given.Id != former.Id)
        {
            TakeNew(given.Id, name);
        }

        _latest[name] = given;
        return true;
    }

    private void TakeNew(long producerId, string who) => Require(_producerIds.Add(producerId), $"{who} gets producer id {producerId}, which was given out before");
}
