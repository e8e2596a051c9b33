using Compat.Testing.Tests.Clients;

namespace Compat.Testing.Tests.Recipes;

[Trait("Needs", "Time")]
public class GuideRecipeTests
{
    // They run at once, because most broken twins wait for the 30 seconds of the printed assertion.
    [Fact]
    public Task Each_recipe_passes_for_the_application_and_fails_for_its_twin() =>
        Task.WhenAll(GuideRecipes.All.Select(each => Task.WhenAll(PassAsync(each.Key, each.Value), FailAsync(each.Key, each.Value))));

    private static async Task PassAsync(string name, Recipe recipe)
    {
        Exception? failure = await Record.ExceptionAsync(() => GuideRecipes.RunAsync(recipe.Test, Defect.None, recipe.Brokers));
        Assert.True(failure is null, $"{name}: {failure}");
    }

    private static async Task FailAsync(string name, Recipe recipe)
    {
        Exception? failure = await Record.ExceptionAsync(() => GuideRecipes.RunAsync(recipe.Test, recipe.Defect, recipe.Brokers));
        Assert.True(failure?.Message.Contains(recipe.Cause, StringComparison.Ordinal), $"{name} should fail with '{recipe.Cause}': {failure}");
    }
}
