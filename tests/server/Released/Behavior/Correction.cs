namespace Compat.Server.Tests.Released.Behavior;

/// <summary>A row of Corrections.tsv: a recorded result that has changed on purpose.</summary>
/// <param name="Case">The case's name.</param>
/// <param name="Since">The first version with the new result. Earlier recordings no longer apply.</param>
/// <param name="Mark">Either "corrected" or "security".</param>
/// <param name="Test">The test that shows the harm of the former result, as CLASS.METHOD.</param>
/// <param name="Result">The new result.</param>
internal sealed record Correction(string Case, Version Since, string Mark, string Test, string Result);
