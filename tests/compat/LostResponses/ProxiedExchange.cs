using Compat.Wire;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>The frames of a request and, once the broker has sent it, of its response.</summary>
internal sealed record ProxiedExchange(Proxy.RequestFrame Frame, byte[]? ResponseFrame = null)
{
    public ApiKey Api => (ApiKey)Frame.Api;

    public T Request<T>()
        where T : IWireMessage<T>
    {
        WireReader reader = new(Frame.Bytes.AsMemory(sizeof(int)));
        RequestHeader.Read(ref reader);
        return T.Read(ref reader, Frame.Version);
    }

    public T Response<T>()
        where T : IWireMessage<T>
    {
        WireReader reader = new(ResponseFrame.AsMemory(sizeof(int)));
        ResponseHeader.Read(ref reader, Api, Frame.Version);
        return T.Read(ref reader, Frame.Version);
    }
}
