using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>A request to another node that waits for its response.</summary>
internal abstract class PeerExchange(ApiKey key, short requestVersion, int correlationId)
{
    /// <summary>Reads the response, and takes ownership of the frame. If that throws, the exchange has failed.</summary>
    /// <returns>The throttle time of the response in milliseconds.</returns>
    /// <exception cref="WireFormatException">The frame is not a valid response to this request.</exception>
    public int Read(Frame frame)
    {
        try
        {
            var reader = WireReader.ForClusterData(frame.Memory);
            ResponseHeader header = ResponseHeader.Read(ref reader, key, requestVersion);
            if (header.CorrelationId != correlationId)
            {
                throw new WireFormatException($"request {correlationId} ({key}) was answered with {header.CorrelationId}");
            }

            return Read(ref reader, IsRefusedVersion(reader) ? (short)0 : requestVersion, new FrameLease(frame.Buffer));
        }
        catch (Exception e)
        {
            frame.Buffer.Release();
            Fail(PeerFailure.Malformed, e.Message);
            throw;
        }
    }

    /// <summary>Passes the response that was read to the caller.</summary>
    public abstract void Complete();

    /// <summary>Fails the exchange.</summary>
    public abstract void Fail(PeerFailure failure, string reason);

    protected abstract int Read(ref WireReader reader, short version, IDisposable frame);

    /// <summary>A node that does not support the ApiVersions request's version responds in version 0, starting with this error (KIP-511).</summary>
    private bool IsRefusedVersion(WireReader answer) =>
        key == ApiKey.ApiVersions && (ErrorCode)answer.ReadInt16() == ErrorCode.UnsupportedVersion;

    /// <summary>A response's reference to its frame's buffer.</summary>
    private sealed class FrameLease(FrameBuffer buffer) : IDisposable
    {
        public void Dispose() => buffer.Release();
    }
}

/// <summary>An exchange with a known response type.</summary>
internal sealed class PeerExchange<TResponse>(ApiKey key, short requestVersion, int correlationId, bool continuesInline)
    : PeerExchange(key, requestVersion, correlationId)
    where TResponse : class, IWireMessage<TResponse>
{
    private readonly TaskCompletionSource<PeerResult<TResponse>> _answer =
        new(continuesInline ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously);

    private PeerResult<TResponse>? _result;

    public Task<PeerResult<TResponse>> Answer => _answer.Task;

    public override void Fail(PeerFailure failure, string reason) => _answer.TrySetResult(PeerResult<TResponse>.Failed(failure, reason));

    public override void Complete() => _answer.TrySetResult(_result!);

    protected override int Read(ref WireReader reader, short version, IDisposable frame)
    {
        _result = PeerResult<TResponse>.Of(TResponse.Read(ref reader, version), version, frame);
        return _result.Response is IResponse response ? response.ThrottleTimeMs : 0;
    }
}
