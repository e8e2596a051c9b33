using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;

namespace Compat.Seeding.Start;

/// <summary>Turns files into sources.</summary>
internal static class SourceList
{
    /// <summary>Checks all files. The sources are applied in the order of the result.</summary>
    /// <exception cref="SeedException">A file is invalid.</exception>
    public static List<ISeedSource> Check(IReadOnlyList<SeedFile> files, SeedContext context, CancellationToken cancellation)
    {
        List<ISeedSource> sources = [];

        // Declarations come first, because they decide a topic's partitions and settings. They include context.Topics.
        DeclarationSet declared = DeclarationFiles.Read(files, context, cancellation);
        sources.Add(new DeclarationSource(declared, context));

        // States come before records, which then follow a state's last offset.

        // Records.

        return sources;
    }
}
