using Compat.Schemas.Registry;

namespace Compat.Web.Registry.Hosting;

/// <summary>The body of a response, within a size that a broker can forward.</summary>
internal sealed class ResponseBuffer : MemoryStream
{
    private const int MaxBytes = 96 << 20;

    /// <summary>All other writes of a derived <see cref="MemoryStream"/> call this one.</summary>
    public override void Write(byte[] buffer, int offset, int count)
    {
        if (Length + count > MaxBytes)
        {
            throw new RegistryException(422, 42209, $"The response is too large: it exceeds the limit of {MaxBytes} bytes. Request it in pages, with offset and limit.");
        }

        base.Write(buffer, offset, count);
    }
}
