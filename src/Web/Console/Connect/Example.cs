namespace Compat.Web.Console.Connect;

/// <summary>A complete program that sends one record to a topic and then prints the topic's records.</summary>
/// <param name="Id">The language, in addresses. The program's client id and group are this followed by <c>-app</c>.</param>
/// <param name="Language">The language's name.</param>
/// <param name="File">The file to save it in.</param>
/// <param name="Install">The command that installs its library.</param>
/// <param name="Run">The command that runs it.</param>
/// <param name="Text">The program.</param>
internal sealed record Example(string Id, string Language, string File, string Install, string Run, string Text)
{
    /// <summary>The examples in all languages.</summary>
    public static Example[] All(ClientSetup access, string topic)
    {
        var librdkafka = new LibrdkafkaExamples(access, topic);
        return
        [
            librdkafka.CSharp(), JavaExample.Of(access, topic), librdkafka.Python(), JavaScriptExample.Of(access, topic),
            GoExample.Of(access, topic), librdkafka.Rust(), librdkafka.Cpp(), librdkafka.Shell(),
        ];
    }

    /// <summary>The program with the line ends of every platform's tools, whatever those of this source file are.</summary>
    public string Text { get; } = Text.Replace("\r", "", StringComparison.Ordinal) + "\n";

    /// <summary>Whether the program takes an OAuth token, where the others fetch one.</summary>
    public bool TakesToken => Id is "go" or "javascript";

    /// <summary>The environment variables that the program reads.</summary>
    public List<string> VariablesFor(ClientSetup access) =>
        TakesToken && access.Mechanism == ClientSetup.OAuth ? [ClientSetup.Token.Value] : access.Librdkafka.FindAll(setting => setting.IsVariable).ConvertAll(setting => setting.Value);

    /// <summary>One line for each setting. The format gets its name and value as expressions.</summary>
    public static string Lines(ClientSetup access, string id, List<ClientSetting> security, string variable, Func<string, string, string> format)
    {
        List<ClientSetting> settings = [new("bootstrap.servers", access.BootstrapServers), new("client.id", $"{id}-app"), .. security];
        return string.Join('\n', settings.ConvertAll(setting => format(SourceText.Quoted(setting.Name), Expression(setting, variable))));
    }

    /// <summary>A setting's value as a literal, or as <paramref name="variable"/> with the variable's name in place of <c>NAME</c>.</summary>
    public static string Expression(ClientSetting setting, string variable) =>
        setting.IsVariable ? variable.Replace("NAME", setting.Value, StringComparison.Ordinal) : SourceText.Quoted(setting.Value);
}
