using System.Diagnostics;
using Compat.Testing.Tests.Clients;
using Compat.Testing.Tests.Recipes;

namespace Compat.Testing.Tests.Flakes;

/// <summary>What separates the tests of a round.</summary>
internal enum Separation
{
    NewCluster,
    Reset,
    Restore,
}

/// <summary>Recipes that run one after another, like the tests of a user's class.</summary>
internal sealed record Round(Recipe[] Recipes, ShopStyle Style, Separation Separation, int SharedBrokers)
{
    private const int ReportedRequests = 200;

    // Their number has no factor in common with that of the styles, so the rounds go through all combinations.
    private static readonly (Separation Separation, int SharedBrokers)[] Kinds =
        [(Separation.Reset, 1), (Separation.Reset, 3), (Separation.Restore, 1), (Separation.Reset, 1), (Separation.NewCluster, 0)];

    public static IEnumerable<Round> Plan(FlakeOptions options, Recipe[] recipes)
    {
        var random = new Random(options.Seed);
        for (int index = 0; index < options.Rounds; index++)
        {
            (Separation separation, int brokers) = options.RunsTwins ? (Separation.NewCluster, 0) : Kinds[index % Kinds.Length];
            ShopStyle style = ShopStyle.All[index % ShopStyle.All.Length] with { IsQuick = options.IsQuick };
            Recipe[] chosen = Array.FindAll(recipes, recipe => separation == Separation.NewCluster || recipe.Brokers <= brokers);
            random.Shuffle(chosen);
            yield return new Round([.. chosen.OrderBy(recipe => recipe.StopsShop)], style, separation, brokers);
        }
    }

    public async Task RunAsync(Action<Verdict> report)
    {
        var remaining = new Queue<Recipe>(Recipes);
        while (remaining.Count > 0)
        {
            if (Separation == Separation.NewCluster)
            {
                report(await remaining.Dequeue().RunAsync(Style));
            }
            else
            {
                await ShareClusterAsync(remaining, report);
            }
        }
    }

    public async Task RunTwinsAsync(Action<Verdict> report)
    {
        foreach (Recipe recipe in Recipes)
        {
            foreach (FaultyTwin twin in recipe.Twins)
            {
                report(await recipe.RunAsync(Style, twin));
            }
        }
    }

    // A failure ends the cluster, so that it counts once. A test includes the cleanup after it, which reports its warnings.
    private async Task ShareClusterAsync(Queue<Recipe> remaining, Action<Verdict> report)
    {
        Recipe current = remaining.Dequeue();
        List<string> earlier = [];
        TestKafka? cluster = null;
        var watch = Stopwatch.StartNew();
        Report(await Record.ExceptionAsync(() => GuideRecipes.RunAsync(RunTestsAsync, Defect.None, SharedBrokers, Style)));

        async Task RunTestsAsync(TestKafka kafka, Shop shop)
        {
            cluster = kafka;
            KafkaMoment? snapshot = Separation == Separation.Restore ? await kafka.SnapshotAsync() : null;
            await current.Test(kafka, shop);
            while (remaining.Count > 0 && !current.StopsShop)
            {
                await (snapshot is null ? kafka.ResetAsync() : kafka.RestoreAsync(snapshot));
                await kafka.Group("billing").ShouldBeBalancedAsync(members: 1);
                Report(failure: null);
                current = remaining.Dequeue();
                await current.Test(kafka, shop);
            }
        }

        void Report(Exception? failure)
        {
            string circumstances = $"{Style}, {Separation}, brokers: {SharedBrokers}, after [{string.Join(", ", earlier)}]";
            string? problem = failure is null ? null : $"{failure}\nThe last requests:\n{string.Join('\n', cluster?.Traffic.TakeLast(ReportedRequests) ?? [])}";
            report(new Verdict(current.Name, circumstances, watch.Elapsed, problem));
            earlier.Add(current.Name);
            watch.Restart();
        }
    }
}
