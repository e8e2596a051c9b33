using Compat.Brokers.Clients;
using Compat.Operations.Redrive;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.DeadLetters;

/// <summary>Counts dead letters by topic and cause, and sends them back.</summary>
internal sealed class DeadLetterRoutes(DeadLetterCounts all)
{
    public void Add(RouteTable routes)
    {
        routes.Get("dead-letters", AnswerAsync);
        routes.Get(FrameworkProbe.PartRoute, new FrameworkProbe().AnswerPartAsync).IsForBrokers = true;
        routes.Get("dead-letters/{topic}", call => ListAsync(call, call.Topic(AclOperation.Read)));
        routes.Post("dead-letters/{topic}/redrive", call => new RedriveCall(call).RunAsync());
    }

    public async Task<List<Problem>> FindProblemsAsync(ConsoleCall call)
    {
        List<TopicImage> topics = DeadLetterCounts.KnowsProgress(call) ? all.FindTopics(call) : [];
        return (await all.ReadAsync(call, topics, [])).FindAll(count => count.Waiting > 0).ConvertAll(count => new Problem(
            $"{count.Topic} has {(count.IsComplete ? "" : "at least ")}{Wording.Count(count.Waiting, "dead letter")}.",
            "Correct the cause in the consumer, then send them back.",
            "dead-letters")
        {
            Code = "dead-letters",
            Names = [new LinkedName(count.Topic, Problem.LinkTo("topics", count.Topic))],
            Action = call.Caller.CanSendBack ? new ProblemAction("Send back…", $"dead-letters?send={ConsoleCall.Escape(count.Topic)}") : null,
        });
    }

    private Task AnswerAsync(ConsoleCall call)
    {
        if (call.Flag("probe"))
        {
            return FrameworkProbe.ReplyAsync(call);
        }

        return call.Flag("frameworks") ? FrameworkTopics.ReplyAsync(call) : ListAsync(call, only: null);
    }

    private async Task ListAsync(ConsoleCall call, TopicImage? only)
    {
        List<string> missing = [];
        List<DeadLetterCount> counts = await all.ReadAsync(call, only is null ? all.FindTopics(call) : [only], missing);
        if (only is not null && counts.Count == 0)
        {
            throw ConsoleException.Unavailable(missing[0]);
        }

        if (counts.Count > 0 && !DeadLetterCounts.KnowsProgress(call))
        {
            missing.Add($"The counts include what was sent back, because you may not read {RedriveProgress.TopicName}.");
        }

        List<DeadLetterTopic> topics = counts.ConvertAll(count => count.ToReply());
        if (only is null)
        {
            await call.ReplyAsync(new DeadLetterList(topics, missing), DeadLetterJson.Default.DeadLetterList);
            return;
        }

        await call.ReplyAsync(topics[0] with { Missing = missing }, DeadLetterJson.Default.DeadLetterTopic);
    }
}
