using Compat.Checking.Histories;

namespace Compat.Checking.Observing;

/// <summary>A kind of place in which the application's work shows.</summary>
internal interface IOutputs
{
    /// <summary>Reads what is new. Returns why the reading is incomplete, or null.</summary>
    /// <param name="isThorough">False allows it to skip a reading that is expensive or probably needless.</param>
    Task<string?> ReadAsync(bool isThorough);

    /// <summary>Adds what has been read so far.</summary>
    History AddTo(History history);
}
