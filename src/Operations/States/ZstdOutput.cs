using System.Buffers;
using Compat.Wire;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace Compat.Operations.States;

/// <summary>Writes one zstd frame with a checksum. The output stays open.</summary>
internal sealed class ZstdOutput : ForwardStream
{
    private readonly Stream _output;
    private readonly Compressor _zstd;
    private readonly byte[] _buffer = new byte[256 << 10];

    public ZstdOutput(Stream output, int level)
        : base(isForWriting: true)
    {
        _output = output;
        _zstd = new Compressor(level);
        _zstd.SetParameter(ZSTD_cParameter.ZSTD_c_checksumFlag, 1);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            _zstd.WrapStream(buffer, _buffer, out int consumed, out int written, isFinalBlock: false);
            Send(written);
            buffer = buffer[consumed..];
        }
    }

    /// <summary>Ends the frame.</summary>
    public void Finish()
    {
        OperationStatus status;
        do
        {
            status = _zstd.FlushStream(_buffer, out int written, isFinalBlock: true);
            Send(written);
        }
        while (status != OperationStatus.Done);
    }

    protected override void Dispose(bool disposing)
    {
        _zstd.Dispose();
        base.Dispose(disposing);
    }

    private void Send(int count)
    {
        if (count > 0)
        {
            _output.Write(_buffer.AsSpan(0, count));
        }
    }
}
