using Compat.Server.Tests.Released.Behavior;
using Compat.Server.Tests.Released.Behavior.Cases;

namespace Compat.Server.Tests.Released;

[Trait("Needs", "Time")]
public class WarningTests
{
    [Fact]
    public async Task A_warning_that_a_correct_test_causes_fails_only_with_warnings_as_errors()
    {
        string[] names =
        [
            "absence of an exact text",
            "poison record of a client",
            "seeded poison record and one of a client",
        ];
        using var program = new ObservedProgram();
        await program.StartAsync();

        await Assert.AllAsync(names, async name =>
        {
            Assert.Equal("passes with a warning", (await FindingCases.RunAsync(program, name, warningsAsErrors: false)).Result);
            Assert.Equal("fails", (await FindingCases.RunAsync(program, name, warningsAsErrors: true)).Result);
        });
    }

    [Fact]
    public async Task A_seeded_record_is_not_blamed_on_the_application()
    {
        using var program = new ObservedProgram();
        await program.StartAsync();

        Assert.Equal("passes", (await FindingCases.RunAsync(program, "seeded poison record", warningsAsErrors: true)).Result);
    }
}
