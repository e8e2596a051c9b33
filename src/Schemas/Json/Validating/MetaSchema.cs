using Compat.Schemas.Formats;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Validating;

/// <summary>Checks a value against a draft's meta-schema, by the table of keywords. A reference to a part of a meta-schema accepts any value.</summary>
internal static class MetaSchema
{
    /// <exception cref="SchemaException">The reference names another document, which only an imported schema can do.</exception>
    public static Failure? Check(JsonValue reference, JsonValue value, WorkBudget budget) =>
        !Drafts.TryFind(UriReference.Address(reference.Text), out Draft draft)
            ? throw new SchemaException($"The value at {value.Path} cannot be checked, because the registry does not have {reference}. Add it to the schema's references.")
            : UriReference.Fragment(reference.Text).Length > 0 ? null
            : Check(reference, value, draft, budget);

    private static Failure? Check(JsonValue reference, JsonValue schema, Draft draft, WorkBudget budget)
    {
        if (!Vocabulary.IsSchema(schema))
        {
            return new Failure(schema, reference, "must be a schema");
        }

        foreach (JsonValue value in schema.Children)
        {
            budget.Spend(1 + value.Children.Length);
            Syntax syntax = value.Name == "definitions" ? Syntax.SchemasByName : Vocabulary.SyntaxOf(value.Name, draft);
            if ((Vocabulary.Expectation(syntax, value, draft) ?? (syntax is Syntax.Count or Syntax.Divisor && value.Number!.Sign < 0 ? "positive" : null)) is { } expected)
            {
                return new Failure(value, reference, "must be " + expected);
            }

            foreach (JsonValue subschema in Vocabulary.SchemasIn(syntax, value))
            {
                if (Check(reference, subschema, draft, budget) is { } failure)
                {
                    return failure;
                }
            }
        }

        return null;
    }
}
