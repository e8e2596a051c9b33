using System.Text.Json;
using System.Text.Json.Serialization;

namespace Compat.Web.Console.Api;

/// <summary>Writes the enum member <c>NotFetching</c> as <c>"not-fetching"</c>.</summary>
internal sealed class KebabCaseConverter<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.KebabCaseLower, allowIntegerValues: false)
    where T : struct, Enum;
