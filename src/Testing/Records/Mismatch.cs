using System.Text;
using Compat.Schemas.Values;

namespace Compat.Testing.Records;

/// <summary>A record that has a part of a pattern in another form, and what the test should write instead.</summary>
internal sealed record Mismatch(string Problem, string Remedy, KafkaRecord Record)
{
    /// <summary>A whole key, value or header has another form.</summary>
    public static Mismatch OfWhole(StoredPart stored, Form wanted, Form actual) => new(
        $"The pattern has the {NameOf(stored)} as {Forms.Describe(wanted)}, but it is stored as {Forms.Describe(actual)}.",
        RemedyFor(stored, actual),
        stored.Record);

    /// <summary>A typed view takes its key as a string, a number or bytes, and its predicate does not get the key.</summary>
    public static Mismatch OfViewKey(StoredPart stored, Form wanted, Form actual) => OfWhole(stored, wanted, actual) with
    {
        Remedy = actual == Form.Binary ? "Pass the key's bytes." : $"Pass a string, like \"{SampleOf(stored)}\".",
    };

    public static Mismatch OfNumberWithSchema(StoredPart stored) => new(
        "The key is stored with a schema, and such a key is matched as text.", $"Pass a string, like \"{SampleOf(stored)}\".", stored.Record);

    public static Mismatch OfMissingKey(KafkaRecord record) =>
        new("The pattern has a key, but no record has one.", "Leave out the key, and describe the value.", record);

    /// <summary>A member or an item has another type.</summary>
    public static Mismatch OfMember(StoredPart stored, JsonValue wanted, JsonValue actual) => new(
        $"The pattern has {PathOf(stored, wanted)} as {Forms.Describe(Forms.OfMember(wanted))}, but it is stored as {Forms.Describe(Forms.OfMember(actual))}.",
        $"Write it like {actual}.",
        stored.Record);

    public static Mismatch OfMemberName(StoredPart stored, JsonValue wanted, JsonValue actual) =>
        new($"The pattern has {PathOf(stored, wanted)}, but that name is stored in another spelling.", $"Write {actual.Name}.", stored.Record);

    public static Mismatch OfHeaderName(KafkaRecord record, string wanted, string actual) =>
        new($"The pattern has the header {wanted}, but that name is stored in another spelling.", $"Write {actual}.", record);

    public static Mismatch OfSchema(StoredPart stored, PayloadPattern pattern, string misfit) =>
        new($"The pattern {pattern} fits the schema of no record. {misfit}", "Write it as the record shows it.", stored.Record);

    public static Mismatch OfPredicate(StoredPart stored) => new(
        $"The predicate has read the {stored.Name} as text, but it is stored as binary data.",
        "Read its bytes in where. In .NET, KeyText and ValueText decode data with a schema, and Of<T> uses your deserializer.",
        stored.Record);

    public static Mismatch OfText(StoredPart stored, PayloadPattern pattern) => new(
        $"The pattern {pattern} was compared as text, but as JSON it matches the {stored.Name} of a record.",
        "Use a predicate in where. Outside .NET, you can also pass an object instead of a string.",
        stored.Record);

    public override string ToString() => $"{Problem} {Remedy} The record is {Record}";

    private static string RemedyFor(StoredPart stored, Form actual) => actual switch
    {
        Form.Binary when stored.IsHeader => "Write the header's bytes instead. In .NET, decode them as UTF-8.",
        Form.Binary when stored.Decoded is not null => "Write it as the record shows it, without a format.",
        Form.Binary => "The cluster's schema registry does not decode it. Read its bytes in where. Outside .NET, you can also pass bytes or name a format.",
        Form.QuotedText => $"Write text that includes the quotes, like {SampleOf(stored)}.",
        _ => $"Write it like {SampleOf(stored)}, or use a predicate.",
    };

    private static string SampleOf(StoredPart stored) => KafkaRecord.Shorten(stored.Decoded?.ToString() ?? Encoding.UTF8.GetString(stored.Bytes));

    private static string NameOf(StoredPart stored) => stored.IsHeader ? $"header {stored.Name}" : stored.Name;

    private static string PathOf(StoredPart stored, JsonValue member) => member.Parent switch
    {
        null => stored.Name,
        { IsArray: true } list => $"{PathOf(stored, list)}[{Array.IndexOf(list.Children, member)}]",
        var parent => $"{PathOf(stored, parent)}.{member.Name}",
    };
}
