using Compat.Log.States;
using Compat.Operations.Masking;
using Compat.Schemas.Serdes;
using Compat.Text.Patterns;
using Compat.Text.Yaml;
using Compat.Tools.Framework;

namespace Compat.Tools.Pulling;

/// <summary>The rules of <c>--mask</c>, in the form of kafbat's UI. A key that it does not know is an error, because a typo would leave data unmasked.</summary>
internal sealed class MaskFile
{
    private const string Keys = "topicKeysPattern", Values = "topicValuesPattern", Headers = "topicHeadersPattern";

    private readonly ToolRun _run;
    private readonly ISchemaLookup _schemas;
    private readonly Pseudonyms _pseudonyms = new();
    private readonly List<Entry> _rules = [];
    private readonly Dictionary<string, RecordMask> _masks = [];

    public MaskFile(ToolRun run, ISchemaLookup schemas)
    {
        (_run, _schemas) = (run, schemas);
        foreach (string path in run.Arguments.All("mask"))
        {
            int earlier = _rules.Count;
            YamlReader.Read(run.Files.Exists(path) ? run.Files.ReadBytes(path) : throw new ToolException($"the mask file {path} does not exist"), path).ForEach(AddRules);
            if (_rules.Count == earlier)
            {
                throw new ToolException($"{path} has no rules; write a list with items such as {{ type: MASK, fields: [email] }}");
            }
        }
    }

    /// <summary>The mask of a topic; null if no rule applies to it.</summary>
    public RecordMask? For(string topic)
    {
        var mask = new RecordMask(topic, _schemas, _pseudonyms);
        foreach (Entry entry in _rules)
        {
            // Without a pattern, a rule is for all values, and for the fields that it names in keys and headers.
            bool hasPattern = (entry.Keys ?? entry.Values ?? entry.Headers) is not null, isByName = !hasPattern && !entry.Rule.SelectsAll;
            Add(mask.Keys, entry, isByName || entry.Keys?.Invoke(topic) == true, masksWhole: hasPattern);
            Add(mask.Values, entry, !hasPattern || entry.Values?.Invoke(topic) == true, masksWhole: true);
            Add(mask.Headers, entry, isByName || entry.Headers?.Invoke(topic) == true, masksWhole: false);
        }

        // The first rule could make all plain keys equal, and compaction would then keep one record.
        if (mask.Keys.Count is > 0 and < MaskSet.MaxRules)
        {
            mask.Keys.Add(new MaskRule(MaskType.Hash) { MatchesName = _ => false }, masksWhole: true);
        }

        return mask.Keys.Count + mask.Values.Count + mask.Headers.Count == 0 ? null : _masks[topic] = mask;

        void Add(MaskSet set, Entry entry, bool applies, bool masksWhole)
        {
            if (applies)
            {
                set.Add(set.Count < MaskSet.MaxRules ? entry.Rule : throw entry.Node.Error($"more than {MaskSet.MaxRules} rules apply to {topic}; one rule can name many fields"), masksWhole);
                entry.HasTopic = true;
            }
        }
    }

    /// <summary>Names what may not have been masked as the user expects. In strict mode, a possible leak is an error.</summary>
    public void Report(SavedState state)
    {
        foreach (Entry entry in _rules)
        {
            string missing = string.Join(", ", entry.Rule.Fields.Where(field => !entry.Rule.FoundFields.Contains(field)));
            string? problem = !entry.HasTopic ? "matched nothing: its patterns fit no pulled topic"
                : !entry.Rule.HasMatched ? $"matched nothing{(missing == "" ? "" : $": no record has {missing}")}"
                : missing != "" ? $"matched only in part: no record has {missing}"
                : null;
            if (problem is not null)
            {
                PullReport.WarnOrFail(_run, $"{entry.Node.Origin}: the rule {problem}");
            }
        }

        foreach (SavedTopic topic in state.Topics)
        {
            if (_masks.TryGetValue(topic.Name, out RecordMask? mask))
            {
                MaskReport.Warn(_run, topic, mask);
            }
        }
    }

    /// <summary>One line for each topic that says what was masked; none without <c>--mask</c>.</summary>
    public IEnumerable<string> Summarize(SavedState state) =>
        _rules.Count == 0 ? [] : state.Topics.Select(topic => MaskReport.Summarize(topic.Name, _masks.GetValueOrDefault(topic.Name)));

    private static Func<string, bool>? PatternOf(YamlNode? node) => node is null ? null
        : UserPattern.TryParse(node.Text, PatternDialect.Java, out UserPattern? pattern, out string? error)
            ? text => pattern.Matches(text) ?? throw new ToolException($"{node.Origin}: the pattern takes too long; simplify it")
            : throw node.Error($"{node} is not a regular expression: {error}");

    private static string[] TextsOf(YamlNode? node) => node is null ? [] : node.Kind == YamlKind.Scalar ? [node.Text] : [.. node.Items.Select(item => item.Text)];

    /// <summary>A path leads through arrays anyway, so JSONPath's signs for them are dropped.</summary>
    private static string PathOf(string field) =>
        (field is ['$', '.', .. var rest] ? rest.TrimStart('.') : field).Replace("[*]", "", StringComparison.Ordinal).Replace("[]", "", StringComparison.Ordinal);

    /// <summary>Takes a list of rules, alone or where kafbat's configuration has it.</summary>
    private void AddRules(YamlNode document)
    {
        if (document.Kind == YamlKind.Map && document.Find("kafka")?.Find("clusters") is { } clusters)
        {
            foreach (YamlNode cluster in clusters.Items)
            {
                AddList(cluster.Find("masking"));
            }
        }
        else if (document.Kind == YamlKind.Map && document.Find("type") is not null)
        {
            Add(document);
        }
        else
        {
            AddList(document.Kind == YamlKind.Map ? document.Allow("masking").Find("masking") : document);
        }
    }

    private void AddList(YamlNode? list)
    {
        foreach (YamlNode rule in list?.Items ?? [])
        {
            Add(rule);
        }
    }

    private void Add(YamlNode node)
    {
        node.Allow("type", "fields", "fieldsNamePattern", "replacement", "maskingCharsReplacement", Keys, Values, Headers);
        var defaults = new MaskRule((MaskType)node.Require("type").Choose("type", "REMOVE", "REPLACE", "MASK", "HASH"));
        var rule = new MaskRule(defaults.Type)
        {
            Fields = Array.ConvertAll(TextsOf(node.Find("fields")), PathOf),
            MatchesName = PatternOf(node.Find("fieldsNamePattern")),
            Replacement = node.Find("replacement")?.Text ?? defaults.Replacement,
            Characters = node.Find("maskingCharsReplacement") is not { } characters ? defaults.Characters
                : TextsOf(characters) is { Length: 4 } texts ? texts
                : throw characters.Error("maskingCharsReplacement needs 4 texts: for upper case, lower case, digits and other characters"),
        };
        _rules.Add(new Entry(node, rule) { Keys = PatternOf(node.Find(Keys)), Values = PatternOf(node.Find(Values)), Headers = PatternOf(node.Find(Headers)) });
    }

    private sealed class Entry(YamlNode node, MaskRule rule)
    {
        public YamlNode Node => node;

        public MaskRule Rule => rule;

        public Func<string, bool>? Keys { get; init; }

        public Func<string, bool>? Values { get; init; }

        public Func<string, bool>? Headers { get; init; }

        public bool HasTopic { get; set; }
    }
}
