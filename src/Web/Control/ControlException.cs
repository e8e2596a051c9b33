using Microsoft.AspNetCore.Http;

namespace Compat.Web.Control;

/// <summary>A refused or failed request of a <see cref="ControlSite"/>. The message is for the user.</summary>
public sealed class ControlException(int status, string message) : Exception(message)
{
    internal int Status => status;

    internal string Kind => status switch
    {
        StatusCodes.Status401Unauthorized => "unauthorized",
        StatusCodes.Status404NotFound => "not-found",
        StatusCodes.Status409Conflict => "failed",
        StatusCodes.Status422UnprocessableEntity => "assertion",
        StatusCodes.Status500InternalServerError => "internal",
        _ => "invalid",
    };

    /// <summary>The request is wrong.</summary>
    public static ControlException Invalid(string message) => new(StatusCodes.Status400BadRequest, message);

    /// <summary>The request names something that does not exist.</summary>
    public static ControlException NotFound(string message) => new(StatusCodes.Status404NotFound, message);

    /// <summary>The operation is not possible now.</summary>
    public static ControlException Failed(string message) => new(StatusCodes.Status409Conflict, message);

    /// <summary>An expectation was not met.</summary>
    public static ControlException Assertion(string message) => new(StatusCodes.Status422UnprocessableEntity, message);
}
