using System.Reflection;
using System.Text.Json;

namespace Compat.Sequences.Tests;

/// <summary>A kind of sequence: the generator of its steps, and the client that performs them.</summary>
internal sealed class Family(string name, Type clientType, Func<Random, IEnumerable<Step>> generate)
{
    private const int MostRestarts = 2;

    private readonly Dictionary<string, MethodInfo> _steps = clientType.GetMethods()
        .Where(method => method.IsDefined(typeof(StepAttribute)))
        .ToDictionary(method => method.GetCustomAttribute<StepAttribute>()!.Name);

    public static IReadOnlyList<Family> All { get; } =
    [
        new("log", typeof(LogSteps), LogPlan.Steps),
        new("cleanup", typeof(CleanupSteps), CleanupPlan.Steps),
        new("transactions", typeof(TransactionSteps), TransactionPlan.Steps),
        new("fetching", typeof(FetchingSteps), FetchingPlan.Steps),
        new("classic", typeof(GroupSteps), random => GroupPlan.Steps(random, "classic")),
        new("consumer", typeof(GroupSteps), random => GroupPlan.Steps(random, "consumer")),
        new("migration", typeof(GroupSteps), random => GroupPlan.Steps(random, "classic", "consumer")),
        new("shares", typeof(ShareSteps), SharePlan.Steps),
    ];

    public string Name => name;

    /// <summary>Whether its broker runs retention and the cleaner.</summary>
    public bool Cleans => clientType.IsAssignableTo(typeof(CleanupSteps));

    public static Family Named(string name) => All.FirstOrDefault(family => family.Name == name)
        ?? throw new FormatException($"There is no family '{name}'. Use {string.Join(", ", All.Select(family => family.Name))}.");

    public Sequence Plan(int seed, int length)
    {
        List<Step> steps = [];
        foreach (Step step in generate(new Random(seed)).TakeWhile(_ => steps.Count < length))
        {
            if (step != Step.Restart || steps.Count(Step.Restart.Equals) < MostRestarts)
            {
                steps.Add(step);
            }
        }

        return new(name, seed, [.. steps], []);
    }

    public bool IsQuery(Step step) => _steps[step.Name].GetCustomAttribute<StepAttribute>()!.IsQuery;

    public SequenceClient NewClient(ClientContext context) => (SequenceClient)Activator.CreateInstance(clientType, context)!;

    /// <summary>The arguments of the step's method. It throws if one is missing, unknown or of the wrong type.</summary>
    public object?[] Bind(Step step)
    {
        HashSet<string> unused = [.. step.Arguments.Keys];
        object?[] arguments = Array.ConvertAll(_steps[step.Name].GetParameters(), ValueOf);
        return unused.Count == 0 ? arguments : throw new FormatException($"{step} has the unknown argument {unused.First()}.");

        object? ValueOf(ParameterInfo parameter)
        {
            string key = JsonNamingPolicy.SnakeCaseLower.ConvertName(parameter.Name!);
            if (unused.Remove(key))
            {
                return step.Arguments[key].To(parameter.ParameterType);
            }

            return parameter.HasDefaultValue ? parameter.DefaultValue : throw new FormatException($"{step} lacks the argument {key}.");
        }
    }

    public async Task<Json> PerformAsync(SequenceClient client, Step step)
    {
        object? result = _steps[step.Name].Invoke(client, BindingFlags.DoNotWrapExceptions, binder: null, Bind(step), culture: null);
        await (result as Task ?? Task.CompletedTask);
        return Json.Of(result is Task<object?> answer ? await answer : null);
    }
}
