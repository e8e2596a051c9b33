namespace Compat.Schemas.Registry;

/// <summary>Gives access to the state, one caller at a time, and stores the records of decisions.</summary>
/// <remarks>
/// A delegate leaves its reply in a variable of the caller. The returned task completes only when all records that the
/// delegate may have seen or produced are committed. That also holds if the delegate throws: nothing is written, and
/// the task fails with that exception. A failure of the store is a <see cref="RegistryException"/> with status 500.
/// </remarks>
public interface IRegistryStore
{
    /// <summary>Runs <paramref name="query"/> on the current state.</summary>
    ValueTask QueryAsync(Action<RegistryState> query, CancellationToken cancellation);

    /// <summary>
    /// Runs <paramref name="decide"/> on the current state. Its records, if any, are applied before the next delegate
    /// runs, and appended in order. They may be split over several batches.
    /// </summary>
    ValueTask DecideAsync(Func<RegistryState, IReadOnlyList<RegistryRecord>> decide, CancellationToken cancellation);
}
