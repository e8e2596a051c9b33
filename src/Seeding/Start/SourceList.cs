using Compat.Seeding.Declarations;
using Compat.Seeding.Records;
using Compat.Seeding.Sources;
using Compat.Seeding.States;

namespace Compat.Seeding.Start;

/// <summary>Turns files into sources.</summary>
internal static class SourceList
{
    /// <summary>Checks the other files, and declares their topics. The sources are applied in the order of the result.</summary>
    /// <exception cref="SeedException">A file is invalid.</exception>
    public static List<ISeedSource> Check(
        IReadOnlyList<SeedFile> files, DeclarationSet declared, SeedContext context, CancellationToken cancellation)
    {
        // States come before records, which then follow a state's last offset.
        List<StateSource> states = StateSource.Check(files.Where(file => file.Kind == SeedKind.State), declared, context, cancellation);
        var stateSchemas = new SchemaSource(states, cancellation);
        var schemas = new SeedSchemas(files.Where(file => file.Kind == SeedKind.Schema), stateSchemas, context, SeedFiles.EntriesOf);
        var records = new RecordSource(declared, schemas, context);
        records.Check(files.Where(file => file.Kind == SeedKind.Records), states.SelectMany(state => state.Topics), cancellation);
        schemas.CheckRest(records.Topics);
        return [new DeclarationSource(declared, context), .. states, records, stateSchemas, schemas];
    }
}
