namespace Compat.Web.Console.Problems;

/// <summary>Orders problems for reading: the most severe first, and each cause directly before its effects.</summary>
internal static class ProblemOrder
{
    /// <summary>In the result, a <see cref="Problem.Cause"/> is null or the id of an earlier problem. The sort is stable.</summary>
    public static List<Problem> Arrange(IEnumerable<Problem> problems)
    {
        List<Node> nodes = [.. problems.Select(problem => new Node(problem))];
        Dictionary<string, Node> byId = [];
        foreach (Node node in nodes.Where(node => node.Problem.Id is not null))
        {
            foreach (string id in node.Problem.Aliases.Prepend(node.Problem.Id!))
            {
                byId.TryAdd(id, node);
            }
        }

        foreach (Node node in nodes)
        {
            if (node.Problem.Cause is { } id && byId.TryGetValue(id, out Node? cause) && cause.Root != node)
            {
                node.Cause = cause;
                cause.Effects.Add(node);
            }
        }

        List<Problem> ordered = [];
        Append(nodes.Where(node => node.Cause is null), ordered);
        return ordered;
    }

    private static void Append(IEnumerable<Node> nodes, List<Problem> ordered)
    {
        foreach (Node node in nodes.OrderBy(node => (int)node.Severity))
        {
            ordered.Add(node.Problem with { Cause = node.Cause?.Problem.Id, Severity = node.Severity });
            Append(node.Effects, ordered);
        }
    }

    private sealed class Node(Problem problem)
    {
        public Problem Problem => problem;

        public Node? Cause { get; set; }

        public List<Node> Effects { get; } = [];

        public Node Root => Cause?.Root ?? this;

        /// <summary>A cause is at least as severe as its effects.</summary>
        public Severity Severity => (Severity)Effects.Select(effect => (int)effect.Severity).Append((int)problem.Severity).Min();
    }
}
