using System.Text.Json.Serialization;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

/// <summary>What a lag means. A sum has the greatest value of its parts.</summary>
[JsonConverter(typeof(KebabCaseConverter<LagAccuracy>))]
internal enum LagAccuracy
{
    Exact,

    /// <summary>It leaves out a partition that has records but no committed offset, or whose leader did not answer.</summary>
    AtLeast,

    /// <summary>A part of it is a difference of offsets.</summary>
    About,
}
