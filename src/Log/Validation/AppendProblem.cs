using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Validation;

/// <summary>The reason why batches are rejected.</summary>
/// <param name="Code">The code for the client.</param>
/// <param name="Message">The error message.</param>
/// <param name="Records">The invalid records, if the error concerns individual ones.</param>
internal sealed record AppendProblem(ErrorCode Code, string Message, IReadOnlyList<RecordError>? Records = null);
