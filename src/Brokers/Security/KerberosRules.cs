using System.Globalization;
using System.Text;
using Compat.Text.Patterns;

namespace Compat.Brokers.Security;

/// <summary>
/// sasl.kerberos.principal.to.local.rules: turns a Kerberos principal into a user by the first matching rule. <c>DEFAULT</c> takes the first component of a
/// principal in the default realm. The other form is <c>RULE:[components:format](pattern)s/from/to/g/L</c>, where all after the bracket is optional.
/// </summary>
internal sealed class KerberosRules
{
    private readonly Rule?[] _rules;
    private readonly Func<string?> _defaultRealm;

    /// <exception cref="FormatException">A rule is malformed.</exception>
    public KerberosRules(string[] rules, Func<string?> defaultRealm)
    {
        _rules = Array.ConvertAll(rules, rule => rule == "DEFAULT" ? null : new Rule(rule));
        _defaultRealm = defaultRealm;
    }

    /// <summary>The user of <c>name@REALM</c> or <c>name/host@REALM</c>; null if there is none.</summary>
    public string? Apply(string principal)
    {
        // A backslash quotes a separator inside a component.
        if (principal.Contains('\\', StringComparison.Ordinal) || principal.Split('@') is not [var name, var realm] || name.Split('/') is not { Length: <= 2 } components)
        {
            return null;
        }

        foreach (Rule? rule in _rules)
        {
            if ((rule is null ? realm == _defaultRealm() ? components[0] : null : rule.Apply(realm, components)) is { } user)
            {
                return user.Length == 0 || user.AsSpan().ContainsAny('/', '@') ? null : user;
            }
        }

        return null;
    }

    private sealed class Rule
    {
        private readonly string _text;
        private readonly int _components;
        private readonly string _format;
        private readonly UserPattern? _filter;
        private readonly UserPattern? _from;
        private readonly string _to = "";
        private readonly bool _replacesAll;
        private readonly string _case;
        private string _rest;

        public Rule(string text)
        {
            _text = _rest = text;
            if (!Skip("RULE:[") || !int.TryParse(Until(':'), NumberStyles.None, CultureInfo.InvariantCulture, out int count))
            {
                throw Malformed();
            }

            _components = count;
            _format = Until(']');
            _filter = Skip("(") ? PatternOf(Until(')')) : null;
            if (Skip("s/"))
            {
                _from = PatternOf(Until('/'));
                _to = Until('/');
                _replacesAll = Skip("g");
            }

            Skip("/");
            if (_rest is not ("" or "L" or "U"))
            {
                throw Malformed();
            }

            _case = _rest;
        }

        /// <summary>Null if the rule does not match. Empty if it fails, so that no later rule gives the client another user.</summary>
        public string? Apply(string realm, string[] components)
        {
            if (components.Length != _components)
            {
                return null;
            }

            string? name = Format([realm, .. components]);
            if (name is null)
            {
                return "";
            }

            bool? isMatch = _filter is null ? true : _filter.Matches(name);
            if (isMatch == false)
            {
                return null;
            }

            if (isMatch is null)
            {
                return "";
            }

            string user = name;
            if (_from is not null)
            {
                user = _from.ReplaceAll(name, _to, _replacesAll ? -1 : 1) ?? "";
            }

            return _case switch
            {
                "L" => user.ToLowerInvariant(),
                "U" => user.ToUpperInvariant(),
                _ => user,
            };
        }

        /// <summary>$0 is the realm, and $1 and $2 are the components. Null if the format has another parameter.</summary>
        private string? Format(string[] values)
        {
            string[] parts = _format.Split('$');
            var name = new StringBuilder(parts[0]);
            foreach (string part in parts.AsSpan(1))
            {
                if (part is not [>= '0' and <= '9', ..] or [_, >= '0' and <= '9', ..] || part[0] - '0' >= values.Length)
                {
                    return null;
                }

                name.Append(values[part[0] - '0']).Append(part.AsSpan(1));
            }

            return name.ToString();
        }

        private bool Skip(string start)
        {
            bool isThere = _rest.StartsWith(start, StringComparison.Ordinal);
            if (isThere)
            {
                _rest = _rest[start.Length..];
            }

            return isThere;
        }

        private string Until(char end)
        {
            string[] parts = _rest.Split(end, 2);
            if (parts.Length != 2)
            {
                throw Malformed();
            }

            _rest = parts[1];
            return parts[0];
        }

        private UserPattern PatternOf(string text)
        {
            if (!UserPattern.TryParse(text, PatternDialect.Java, out UserPattern? pattern, out string? error))
            {
                throw Malformed(error);
            }

            return pattern;
        }

        private FormatException Malformed(string reason = "write DEFAULT or RULE:[components:format](pattern)s/from/to/") =>
            new($"sasl.kerberos.principal.to.local.rules: {_text} is not valid: {reason}");
    }
}
