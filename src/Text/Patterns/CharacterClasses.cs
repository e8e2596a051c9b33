using System.Globalization;

namespace Compat.Text.Patterns;

/// <summary>The named character classes of both dialects. Unicode categories and scripts cover the Basic Multilingual Plane.</summary>
internal static class CharacterClasses
{
    // In the order of UnicodeCategory.
    private static readonly string[] CategoryNames =
    [
        "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Mc", "Me", "Nd", "Nl", "No", "Zs", "Zl", "Zp", "Cc", "Cf", "Cs", "Co",
        "Pc", "Pd", "Ps", "Pe", "Pi", "Pf", "Po", "Sm", "Sc", "Sk", "So", "Cn",
    ];

    private static readonly string[] ScriptsWithoutAscii =
        """
        Arabic Armenian Avestan Balinese Bamum Batak Bengali Bopomofo Brahmi Braille Buginese Buhid Canadian_Aboriginal Carian Cham Cherokee Coptic Cuneiform
        Cypriot Cyrillic Deseret Devanagari Egyptian_Hieroglyphs Ethiopic Georgian Glagolitic Gothic Greek Gujarati Gurmukhi Han Hangul Hanunoo Hebrew Hiragana
        Imperial_Aramaic Inherited Inscriptional_Pahlavi Inscriptional_Parthian Javanese Kaithi Kannada Katakana Kayah_Li Kharoshthi Khmer Lao Lepcha Limbu
        Linear_B Lisu Lycian Lydian Malayalam Mandaic Meetei_Mayek Mongolian Myanmar New_Tai_Lue Nko Ogham Ol_Chiki Old_Italic Old_Persian Old_South_Arabian
        Old_Turkic Oriya Osmanya Phags_Pa Phoenician Rejang Runic Samaritan Saurashtra Shavian Sinhala Sundanese Syloti_Nagri Syriac Tagalog Tagbanwa Tai_Le
        Tai_Tham Tai_Viet Tamil Telugu Thaana Thai Tibetan Tifinagh Ugaritic Vai Yi
        """.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static readonly Lazy<CodePointSet[]> Categories = new(() =>
        [.. CategoryNames.Select((_, category) => CodePointSet.Where(character => (int)CharUnicodeInfo.GetUnicodeCategory(character) == category))]);

    /// <summary>A POSIX class such as <c>alpha</c>, for ASCII; null if the name is unknown.</summary>
    public static CodePointSet? Posix(string name) => name switch
    {
        "alnum" => CodePointSet.Ranges("09AZaz"),
        "alpha" => CodePointSet.Ranges("AZaz"),
        "ascii" => CodePointSet.Ascii,
        "blank" => CodePointSet.Ranges("\t\t  "),
        "cntrl" => CodePointSet.Ranges("\0\u001F\u007F\u007F"),
        "digit" => CodePointSet.Ranges("09"),
        "graph" => CodePointSet.Ranges("!~"),
        "lower" => CodePointSet.Ranges("az"),
        "print" => CodePointSet.Ranges(" ~"),
        "punct" => CodePointSet.Ranges("!/:@[`{~"),
        "space" => CodePointSet.Ranges("\t\r  "),
        "upper" => CodePointSet.Ranges("AZ"),
        "word" => CodePointSet.Ranges("09AZ__az"),
        "xdigit" => CodePointSet.Ranges("09AFaf"),
        _ => null,
    };

    /// <summary>The class of an escape such as <c>\d</c>, by its lower-case letter; null if the letter names no class.</summary>
    public static CodePointSet? Escape(char letter, bool isJava, bool isUnicode) => letter switch
    {
        'd' => JavaPosix("digit", isUnicode),
        'w' => JavaPosix("word", isUnicode),
        's' => isJava ? JavaPosix("space", isUnicode) : CodePointSet.Ranges("\t\n\f\r  "),
        'h' when isJava => Category("Zs").Union(CodePointSet.Ranges("\t\t\u180E\u180E")),
        'v' when isJava => CodePointSet.Ranges("\n\r\u0085\u0085\u2028\u2029"),
        _ => null,
    };

    /// <summary>The class of <c>\p{name}</c> in RE2; null if the name is unknown.</summary>
    public static CodePointSet? Re2Property(string name, bool isForAscii) => name switch
    {
        "Any" => CodePointSet.Any,
        "Common" when isForAscii => Posix("alpha")!.Complement(),
        _ when isForAscii && ScriptsWithoutAscii.Contains(name) => CodePointSet.Empty,
        _ => IsCategory(name) ? Category(name) : Script(name),
    };

    /// <summary>The class of <c>\p{name}</c> in Java; null if the name is unknown.</summary>
    public static CodePointSet? JavaProperty(string name, bool isUnicode) => name.Split('=') switch
    {
        ["gc" or "general_category", var category] => IsCategory(category) ? Category(category) : null,
        ["sc" or "script", var script] => Script(script),
        ["Alnum" or "Alpha" or "ASCII" or "Blank" or "Cntrl" or "Digit" or "Graph" or "Lower" or "Print" or "Punct" or "Space" or "Upper" or "XDigit"] =>
            JavaPosix(name.ToLowerInvariant(), isUnicode),
        [['I', 's', .. var rest]] => IsCategory(rest) ? Category(rest) : UnicodeProperty(rest.ToLowerInvariant()) ?? Script(rest),
        [['j', 'a', 'v', 'a', .. var rest]] => UnicodeProperty(rest.ToLowerInvariant()),
        ["InBasicLatin" or "InBasic_Latin"] => CodePointSet.Ascii,
        _ => IsCategory(name) ? Category(name) : null,
    };

    private static CodePointSet? JavaPosix(string name, bool isUnicode) => (isUnicode ? UnicodeProperty(name) : null) ?? Posix(name);

    private static CodePointSet? UnicodeProperty(string name) => name switch
    {
        "alpha" or "alphabetic" => Category("L Nl"),
        "alnum" => Category("L Nl Nd"),
        "letter" => Category("L"),
        "letterordigit" => Category("L Nd"),
        "digit" => Category("Nd"),
        "lower" or "lowercase" => Category("Ll"),
        "upper" or "uppercase" => Category("Lu"),
        "punct" or "punctuation" => Category("P"),
        "cntrl" or "control" => Category("Cc"),
        "space" or "whitespace" or "white_space" => Category("Z").Union(CodePointSet.Ranges("\t\r\u0085\u0085")),
        "word" => Category("L M Nl Nd Pc"),
        _ => null,
    };

    // .NET has no table of scripts, so these are the blocks of the most common ones.
    private static CodePointSet? Script(string name) => name.ToLowerInvariant() switch
    {
        "latin" => "AZaz\u00AA\u00AA\u00BA\u00BA\u00C0\u00D6\u00D8\u00F6\u00F8\u02B8\u1E00\u1EFF",
        "greek" => "\u0370\u03E1\u03F0\u03FF\u1F00\u1FFE",
        "cyrillic" => "\u0400\u052F",
        "hebrew" => "\u0591\u05F4",
        "arabic" => "\u0600\u06FF",
        "thai" => "\u0E01\u0E5B",
        "hiragana" => "\u3041\u3096\u309D\u309F",
        "katakana" => "\u30A1\u30FA\u30FD\u30FF",
        "han" => "\u3005\u3005\u3007\u3007\u3400\u4DBF\u4E00\u9FFF\uF900\uFAD9",
        "hangul" => "\u1100\u11FF\u3131\u318E\uAC00\uD7A3",
        _ => null,
    } is { } ranges ? CodePointSet.Ranges(ranges) : null;

    private static bool IsCategory(string name) => name.Length > 0 && Array.Exists(CategoryNames, category => category.StartsWith(name, StringComparison.Ordinal));

    /// <summary>The union of categories whose names are separated by spaces. One letter stands for all categories that start with it.</summary>
    private static CodePointSet Category(string names) => CodePointSet.Union(
        Categories.Value.Where((_, category) => names.Split(' ').Any(name => CategoryNames[category].StartsWith(name, StringComparison.Ordinal))));
}
