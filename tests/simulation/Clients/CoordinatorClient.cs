using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Simulation.Clients;

/// <summary>What a client asks the coordinator of a group or a transactional id, which it looks for again whenever something was wrong.</summary>
/// <param name="client">The client.</param>
/// <param name="key">The group or transactional id.</param>
/// <param name="type">0 for a group, 1 for a transactional id.</param>
internal class CoordinatorClient(ClusterClient client, string key, sbyte type)
{
    private readonly Destination.Coordinator _coordinator = new(key, type);

    protected ClusterClient Client => client;

    protected string Key => key;

    /// <summary>Asks the coordinator; what is not answered is NETWORK_EXCEPTION.</summary>
    /// <param name="request">The request.</param>
    /// <param name="errorOf">Finds the error in the answer.</param>
    /// <param name="read">Takes over what the answer says, before its memory is used again; called only if there is no error.</param>
    public async Task<ErrorCode> AskAsync<TResponse>(PeerRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf, Action<TResponse>? read = null)
        where TResponse : class, IWireMessage<TResponse>
    {
        if (await FindAsync() is not { } coordinator)
        {
            return ErrorCode.CoordinatorNotAvailable;
        }

        using PeerResult<TResponse> answer = await client.AskAsync(coordinator, request);
        ErrorCode error = answer.IsAnswered ? errorOf(answer.Response) : ErrorCode.NetworkException;
        if (error == ErrorCode.None)
        {
            read?.Invoke(answer.Response);
        }
        else
        {
            client.Kafka.Metadata.Invalidate(_coordinator);
        }

        return error;
    }

    /// <summary>Finds the coordinator; null if nobody says who it is.</summary>
    public async Task<int?> FindAsync()
    {
        try
        {
            return await client.Kafka.LocateOnceAsync(_coordinator);
        }
        catch (KafkaException)
        {
            return null;
        }
    }
}
