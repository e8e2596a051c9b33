using Compat.Web.Console.Api;

namespace Compat.Web.Console.Problems;

/// <summary>Finds the problems of one area that the caller may know, the most important first.</summary>
internal delegate Task<List<Problem>> ProblemFinder(ConsoleCall call);
