using Compat.Brokers.Requests;
using Compat.Coordination.Transactions;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// InitProducerId: gives a producer a unique id. With a transactional id, the new epoch fences the previous producer. From v3 on, a producer
/// may send its id and epoch to continue after an error; without transactions it still gets a new id (KIP-360). v4 adds PRODUCER_FENCED.
/// </summary>
internal sealed class InitProducerIdHandler(ProducerIdManager producerIds, TransactionCoordinator transactions)
    : ApiHandler<InitProducerIdRequest, InitProducerIdResponse>(InitProducerIdRequest.UpToV5)
{
    private const long NoProducerId = -1;
    private const short NoProducerEpoch = -1;

    public override async ValueTask<InitProducerIdResponse?> HandleAsync(InitProducerIdRequest request, RequestContext context)
    {
        bool namesId = request.ProducerId != NoProducerId;
        bool namesEpoch = request.ProducerEpoch != NoProducerEpoch;
        if (namesId != namesEpoch)
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.InvalidRequest);
        }

        if (request.TransactionalId is not null)
        {
            return await transactions.InitProducerIdAsync(request, context.ApiVersion, context.ConnectionClosed);
        }

        return await producerIds.GenerateAsync(context.ConnectionClosed) is { } id
            ? new InitProducerIdResponse { ProducerId = id, ProducerEpoch = 0 }
            : request.ErrorResponse(context.ApiVersion, ErrorCode.CoordinatorLoadInProgress);
    }
}
