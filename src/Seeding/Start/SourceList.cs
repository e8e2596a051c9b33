using Compat.Seeding.Declarations;
using Compat.Seeding.Records;
using Compat.Seeding.Sources;
using Compat.Seeding.States;

namespace Compat.Seeding.Start;

/// <summary>Turns files into sources.</summary>
internal static class SourceList
{
    /// <summary>Checks all files. The sources are applied in the order of the result.</summary>
    /// <exception cref="SeedException">A file is invalid.</exception>
    public static List<ISeedSource> Check(IReadOnlyList<SeedFile> files, SeedContext context, CancellationToken cancellation)
    {
        // Declarations come first, because they decide a topic's partitions and settings. They include context.Topics. States and records add what they need.
        DeclarationSet declared = DeclarationFiles.Read(files, context, cancellation);

        // States come before records, which then follow a state's last offset.
        List<StateSource> states = StateSource.Check(files.Where(file => file.Kind == SeedKind.State), declared, context, cancellation);
        var records = new RecordSource(files.Where(file => file.Kind == SeedKind.Records), declared, context, cancellation);
        return [new DeclarationSource(declared, context), .. states, records, new SchemaSource(states, cancellation)];
    }
}
