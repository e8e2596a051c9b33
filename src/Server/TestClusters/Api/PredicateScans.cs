using System.Threading.Channels;
using Compat.Platform.Processes;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Web.Control;

namespace Compat.Server.TestClusters.Api;

/// <summary>
/// Runs expectations whose predicate is in the client. Such an expectation pauses at each page of candidates until the client has
/// judged them. A client may never do so, so only the newest 32 paused ones are kept.
/// </summary>
internal sealed class PredicateScans
{
    private const int Limit = 32;

    private readonly Lock _lock = new();
    private readonly SortedList<int, (Scan Scan, Question Question)> _paused = [];
    private int _lastNumber;

    public Task<Reply> StartAsync(string description, Func<RecordCondition, Task<Reply>> expect)
    {
        var questions = Channel.CreateBounded<Question>(1);
        var breaks = new PredicateBreaks(HostMachine.RunningTime);
        Task<Reply> result = breaks.RunAsync(() => expect(new RecordCondition(AskAsync, description)));
        return AdvanceAsync(new Scan(result, questions.Reader));

        async Task<KafkaRecord?> AskAsync(List<KafkaRecord> candidates)
        {
            var question = new Question(candidates, new(TaskCreationOptions.RunContinuationsAsynchronously));
            await questions.Writer.WriteAsync(question);
            return await breaks.AwaitAnswerAsync(question.Answer.Task);
        }
    }

    public Task<Reply> ContinueAsync(ScanRequest request)
    {
        (Scan Scan, Question Question) paused;
        lock (_lock)
        {
            if (!_paused.TryGetValue(request.Scan, out paused))
            {
                throw ControlException.NotFound($"This cluster has no scan {request.Scan}. At most {Limit} predicates can be evaluated at once.");
            }

            RequestValues.CheckRange("match", request.Match, 0, paused.Question.Candidates.Count - 1);
            _paused.Remove(request.Scan);
        }

        paused.Question.Answer.SetResult(request.Match is { } index ? paused.Question.Candidates[index] : null);
        return AdvanceAsync(paused.Scan);
    }

    private async Task<Reply> AdvanceAsync(Scan scan)
    {
        Task<Question> next = scan.Questions.ReadAsync().AsTask();
        if (await Task.WhenAny(scan.Result, next) == scan.Result)
        {
            return await scan.Result;
        }

        Question question = await next;
        return new ScanReply(Pause(scan, question), [.. question.Candidates.Select(RecordJson.ToReply)]);
    }

    private int Pause(Scan scan, Question question)
    {
        lock (_lock)
        {
            if (_paused.Count == Limit)
            {
                _paused.GetValueAtIndex(0).Question.Answer.SetCanceled();
                _paused.RemoveAt(0);
            }

            _lastNumber++;
            _paused.Add(_lastNumber, (scan, question));
            return _lastNumber;
        }
    }

    private sealed record Scan(Task<Reply> Result, ChannelReader<Question> Questions);

    private sealed record Question(List<KafkaRecord> Candidates, TaskCompletionSource<KafkaRecord?> Answer);
}
