using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;

namespace Compat.Web.Console.Records;

/// <summary>The routes that read and write records.</summary>
internal static class RecordRoutes
{
    private const string Records = "topics/{topic}/records";
    private const string One = Records + "/{partition}/{offset}";

    public static void Add(RouteTable routes)
    {
        var cursors = new LongCursors();
        var scans = new ScanResources();
        routes.Get(Records, call => RecordList.GetAsync(call, cursors));
        routes.Get(One, OneRecord.GetAsync);
        routes.Get(One + "/key", call => OneRecord.DownloadAsync(call, "key"));
        routes.Get(One + "/value", call => OneRecord.DownloadAsync(call, "value"));
        routes.Get(One + "/headers/{index}", call => OneRecord.DownloadAsync(call, "header"));
        routes.Get("topics/{topic}/bounds", TopicBounds.GetAsync);
        routes.Get("topics/{topic}/template", SendRoutes.GetTemplateAsync);
        routes.Post(Records, SendRoutes.SendAsync).MaxBodyBytes = SendRoutes.MaxBodyBytes;
        routes.Post(One + "/resend", SendRoutes.ResendAsync).MaxBodyBytes = SendRoutes.MaxBodyBytes;
        routes.Get("topics/{topic}/" + LeaderScan.Route, call => LeaderScan.AnswerAsync(call, scans)).IsForBrokers = true;
        routes.Get("topics/{topic}/" + StoredRecord.Route + "/{partition}/{offset}", StoredRecord.AnswerAsync).IsForBrokers = true;
    }
}
