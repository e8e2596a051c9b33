using Compat.Operations.Findings;
using Compat.Operations.Masking;
using Compat.Operations.States;
using Compat.Schemas.Serdes;
using Compat.Text.Patterns;
using Compat.Text.Yaml;

namespace Compat.Operations.Pulling;

/// <summary>
/// The rules of <c>--mask</c>, in the form of kafbat's UI. A key that it does not know is an error, because a typo would leave data
/// unmasked.
/// </summary>
internal sealed class MaskFile
{
    private const string Keys = "topicKeysPattern", Values = "topicValuesPattern", Headers = "topicHeadersPattern";

    private readonly PullContext _context;
    private readonly ISchemaLookup _schemas;
    private readonly Pseudonyms _pseudonyms = new();
    private readonly List<Entry> _rules = [];
    private readonly Dictionary<string, RecordMask> _masks = [];

    public MaskFile(PullContext context, PullOptions options, ISchemaLookup schemas)
    {
        _context = context;
        _schemas = schemas;
        foreach ((string path, byte[] content) in options.MaskFiles)
        {
            int earlier = _rules.Count;
            YamlReader.Read(content, path).ForEach(AddRules);
            if (_rules.Count == earlier)
            {
                throw new PullException($"{path} has no rules; write a list with items such as {{ type: MASK, fields: [email] }}");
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
            bool hasPattern = (entry.Keys ?? entry.Values ?? entry.Headers) is not null;
            bool isByName = !hasPattern && !entry.Rule.SelectsAll;
            Add(mask.Keys, entry, isByName || entry.Keys?.Matches(topic) == true, masksWhole: hasPattern);
            Add(mask.Values, entry, !hasPattern || entry.Values?.Matches(topic) == true, masksWhole: true);
            Add(mask.Headers, entry, isByName || entry.Headers?.Matches(topic) == true, masksWhole: false);
        }

        // The first rule could make all plain keys equal, and compaction would then keep one record.
        if (mask.Keys.Count is > 0 and < MaskSet.MaxRules)
        {
            mask.Keys.Add(new MaskRule(MaskType.Hash) { MatchesName = _ => false }, masksWhole: true);
        }

        if (mask.Keys.Count + mask.Values.Count + mask.Headers.Count == 0)
        {
            return null;
        }

        _masks[topic] = mask;
        return mask;

        void Add(MaskSet set, Entry entry, bool applies, bool masksWhole)
        {
            if (applies)
            {
                if (set.Count >= MaskSet.MaxRules)
                {
                    throw entry.Node.Error($"more than {MaskSet.MaxRules} rules apply to {topic}; one rule can name many fields");
                }

                set.Add(entry.Rule, masksWhole);
                entry.HasTopic = true;
            }
        }
    }

    /// <summary>Refuses a leak. A rule that only matches nothing is none, because a file of rules may serve many topics.</summary>
    public void Report(SavedState state, bool hasRecords)
    {
        MaskSet[] sets = [.. _masks.Values.SelectMany(mask => (MaskSet[])[mask.Keys, mask.Values, mask.Headers])];
        List<string> topics = state.Topics.ConvertAll(topic => topic.Name);
        foreach (Entry entry in _rules)
        {
            if (sets.Select(set => set.FindOtherSpelling(entry.Rule, entry.Names)).FirstOrDefault(found => found is not null) is var (field, stored))
            {
                _context.Found(FindingKind.Unmasked, $"{entry.Node.Origin}: the rule names {field}, but records have {stored}, which stays unmasked");
            }

            NamePattern?[] patterns = [entry.Keys, entry.Values, entry.Headers];
            if (patterns.Select(pattern => pattern?.FindNearMiss(topics)).FirstOrDefault(found => found is not null) is var (word, meant))
            {
                _context.Found(FindingKind.Unmasked, $"{entry.Node.Origin}: the rule is for {word}, but the topic is {meant}, which it leaves unmasked");
            }
        }

        if (hasRecords && _rules.Count > 0 && !Array.Exists(sets, set => set.Tally.ByField + set.Tally.Whole > 0))
        {
            _context.Found(FindingKind.Unmasked, "the mask hides nothing in these records");
        }

        foreach (SavedTopic topic in state.Topics)
        {
            if (_masks.TryGetValue(topic.Name, out RecordMask? mask))
            {
                MaskReport.Check(_context, topic, mask);
            }
        }
    }

    /// <summary>What was masked in each topic, and which rules had nothing to mask; nothing without <c>--mask</c>.</summary>
    public IEnumerable<string> Summarize(SavedState state) => _rules.Count == 0 ? [] :
    [
        .. state.Topics.Select(topic => MaskReport.Summarize(topic.Name, _masks.GetValueOrDefault(topic.Name))),
        .. _rules.Where(entry => ProblemOf(entry) is not null).Select(entry => $"{entry.Node.Origin}: the rule {ProblemOf(entry)}."),
    ];

    private static string? ProblemOf(Entry entry)
    {
        if (!entry.HasTopic)
        {
            return "matched nothing: its patterns fit no pulled topic";
        }

        string missing = string.Join(", ", entry.Rule.Fields.Where(field => !entry.Rule.FoundFields.Contains(field)));
        return (entry.Rule.HasMatched, missing) switch
        {
            (true, "") => null,
            (true, _) => $"matched only in part: no record has {missing}",
            (false, "") => "matched nothing",
            (false, _) => $"matched nothing: no record has {missing}",
        };
    }

    private static NamePattern? PatternOf(YamlNode? node)
    {
        if (node is null)
        {
            return null;
        }

        if (!UserPattern.TryParse(node.Text, PatternDialect.Java, out UserPattern? pattern, out string? error))
        {
            throw node.Error($"{node} is not a regular expression: {error}");
        }

        return new NamePattern(node.Text, text => pattern.Matches(text) ?? throw new PullException($"{node.Origin}: the pattern takes too long; simplify it"));
    }

    private static string[] TextsOf(YamlNode? node) => node switch
    {
        null => [],
        { Kind: YamlKind.Scalar } => [node.Text],
        _ => [.. node.Items.Select(item => item.Text)],
    };

    private static string[] CharactersOf(YamlNode node)
    {
        string[] texts = TextsOf(node);
        if (texts.Length != 4)
        {
            throw node.Error("maskingCharsReplacement needs 4 texts: for upper case, lower case, digits and other characters");
        }

        return texts;
    }

    /// <summary>A path leads through arrays anyway, so JSONPath's signs for them are dropped.</summary>
    private static string PathOf(string field) =>
        (field is ['$', '.', .. var rest] ? rest.TrimStart('.') : field)
            .Replace("[*]", "", StringComparison.Ordinal)
            .Replace("[]", "", StringComparison.Ordinal);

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
        NamePattern? names = PatternOf(node.Find("fieldsNamePattern"));
        var rule = new MaskRule(defaults.Type)
        {
            Fields = Array.ConvertAll(TextsOf(node.Find("fields")), PathOf),
            MatchesName = names?.Matches,
            Replacement = node.Find("replacement")?.Text ?? defaults.Replacement,
            Characters = node.Find("maskingCharsReplacement") is { } characters ? CharactersOf(characters) : defaults.Characters,
        };
        _rules.Add(new Entry(node, rule)
        {
            Names = names,
            Keys = PatternOf(node.Find(Keys)),
            Values = PatternOf(node.Find(Values)),
            Headers = PatternOf(node.Find(Headers)),
        });
    }

    private sealed class Entry(YamlNode node, MaskRule rule)
    {
        public YamlNode Node => node;

        public MaskRule Rule => rule;

        public NamePattern? Names { get; init; }

        public NamePattern? Keys { get; init; }

        public NamePattern? Values { get; init; }

        public NamePattern? Headers { get; init; }

        public bool HasTopic { get; set; }
    }
}
