using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>A protocol error with its message.</summary>
/// <param name="Code">The error, or none.</param>
/// <param name="Message">The message; null if there is none.</param>
public readonly record struct ApiError(ErrorCode Code, string? Message)
{
    /// <summary>An error with its default message.</summary>
    public ApiError(ErrorCode code)
        : this(code, code == ErrorCode.None ? null : ErrorCodes.Message(code))
    {
    }

    /// <summary>No error.</summary>
    public static ApiError None => default;

    /// <summary>True if it is an error.</summary>
    public bool IsError => Code != ErrorCode.None;
}
