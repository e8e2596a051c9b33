namespace Compat.Brokers.Handlers;

/// <summary>Splits a request into parts that this node handles itself and parts for the controller.</summary>
internal static class SplitRequest
{
    /// <summary>Returns the results in the order of the request; null if the controller's response is missing.</summary>
    /// <param name="parts">The parts.</param>
    /// <param name="answerHere">Handles a part locally, or returns null to leave it to the controller.</param>
    /// <param name="askController">Sends the other parts to the controller, in order.</param>
    public static async ValueTask<List<TAnswer>?> AnswerAsync<TPart, TAnswer>(
        List<TPart> parts, Func<TPart, TAnswer?> answerHere, Func<List<TPart>, ValueTask<List<TAnswer>?>> askController)
        where TAnswer : class
    {
        List<TAnswer?> answers = parts.ConvertAll(part => answerHere(part));
        List<TPart> others = [.. parts.Where((_, index) => answers[index] is null)];
        if (others.Count == 0)
        {
            return answers!;
        }

        return await askController(others) is { } decided ? Merge(answers, new Queue<TAnswer>(decided)) : null;
    }

    private static List<TAnswer> Merge<TAnswer>(List<TAnswer?> answers, Queue<TAnswer> decided)
        where TAnswer : class => answers.ConvertAll(answer => answer ?? decided.Dequeue());
}
