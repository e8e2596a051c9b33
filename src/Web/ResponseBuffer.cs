namespace Compat.Web;

/// <summary>The body of a response, within a size that a broker can forward.</summary>
/// <param name="tooLarge">Creates the exception for a larger one.</param>
internal sealed class ResponseBuffer(Func<Exception> tooLarge) : MemoryStream
{
    public const int MaxBytes = 96 << 20;

    /// <summary>All other writes of a derived <see cref="MemoryStream"/> call this one.</summary>
    public override void Write(byte[] buffer, int offset, int count)
    {
        if (Length + count > MaxBytes)
        {
            throw tooLarge();
        }

        base.Write(buffer, offset, count);
    }
}
