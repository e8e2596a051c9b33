namespace Compat.Seeding.Sources;

/// <summary>
/// Checked files, ready to be applied. Creating a source reads and validates all of its files and changes nothing. Each step runs for all sources
/// before the next step begins. A step reports an error as a <see cref="SeedException"/>.
/// </summary>
public interface ISeedSource
{
    /// <summary>Every topic that it may create. The missing ones are marked first, and deleted again if the start fails or is killed.</summary>
    IEnumerable<string> Topics { get; }

    /// <summary>Refuses files that contradict what the brokers have. It runs before the first change. A dry run has no brokers, and assumes empty ones.</summary>
    void Compare(SeedTarget? target, CancellationToken cancellation)
    {
    }

    /// <summary>Creates the missing topics, and returns when <see cref="SeedTarget.Image"/> has them.</summary>
    Task CreateTopicsAsync(SeedTarget target, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Writes records, through <see cref="SeedTarget.Fill"/>, to topics for which <see cref="SeedTarget.IsNew"/> is true.</summary>
    Task FillAsync(SeedTarget target, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Applies the rest: users, ACLs, quotas, settings and group positions. All records are committed by then.</summary>
    Task FinishAsync(SeedTarget target, CancellationToken cancellation) => Task.CompletedTask;
}
