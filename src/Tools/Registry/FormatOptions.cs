using Compat.Schemas.Serdes;
using Compat.Tools.Framework;

namespace Compat.Tools.Registry;

/// <summary><c>--key-format</c> and <c>--value-format</c> of the short commands.</summary>
internal readonly record struct FormatOptions(PayloadFormat Key, PayloadFormat Value)
{
    public bool NeedsSchema => Key.NeedsSchema() || Value.NeedsSchema();

    public static Option[] Declare() =>
    [
        Option.Value("key-format", "FORMAT", $"{string.Join(", ", PayloadFormats.Names)}; those with a schema imply --registry")
            .Suggests([.. PayloadFormats.Names]),
        Option.Value("value-format", "FORMAT", "the same for values").Suggests([.. PayloadFormats.Names]),
    ];

    public static FormatOptions Of(ParsedArguments arguments) => new(Read(arguments, "key-format"), Read(arguments, "value-format"));

    private static PayloadFormat Read(ParsedArguments arguments, string option)
    {
        string name = arguments.Text(option) ?? PayloadFormat.Auto.Name();
        return PayloadFormats.Parse(name) ?? throw new UsageException(PayloadFormats.Unknown($"--{option}", name));
    }
}
