using Compat.Testing.Tests.Clients;

namespace Compat.Testing.Tests.Recipes;

[Trait("Needs", "Time")]
public class GuideRecipeTests
{
    // The correct applications run apart from the twins, whose polling would take their processor time.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Each_recipe_passes_for_the_application(bool isQuick) => ExpectRightVerdictsAsync(
        from recipe in GuideRecipes.All
        from style in ShopStyle.All
        select recipe.RunAsync(style with { IsQuick = isQuick }));

    // They run at once, because many wait for the 30 seconds of the printed assertion.
    [Fact]
    public Task Each_recipe_fails_for_its_twins() => ExpectRightVerdictsAsync(
        from recipe in GuideRecipes.All
        from twin in recipe.Twins
        from style in ShopStyle.All
        select recipe.RunAsync(style, twin));

    private static async Task ExpectRightVerdictsAsync(IEnumerable<Task<Verdict>> runs)
    {
        Verdict[] wrong = Array.FindAll(await Task.WhenAll(runs), verdict => verdict.IsWrong);
        Assert.True(wrong.Length == 0, string.Join<Verdict>("\n\n", wrong));
    }
}
