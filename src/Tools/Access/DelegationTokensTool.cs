using System.Globalization;
using Compat.Client.Cluster;
using Compat.Platform.Network;
using Compat.Tools.Framework;
using Compat.Wire.Messages;
using Token = Compat.Wire.Messages.DescribeDelegationTokenResponse.DescribedDelegationToken;

namespace Compat.Tools.Access;

/// <summary>kafka-delegation-tokens.</summary>
internal static class DelegationTokensTool
{
    public static Command Declare() => new(Dialect.Jopt, "Creates, renews, expires and describes delegation tokens.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer().Required(),
            Connection.CommandConfig().Required(),
            Option.Flag("create", "create a token").Excludes("hmac", "renew-time-period", "expiry-time-period"),
            Option.Flag("renew", "extend a token").Excludes("renewer-principal", "max-life-time-period", "expiry-time-period", "owner-principal"),
            Option.Flag("expire", "end a token").Excludes("max-life-time-period", "renew-time-period", "owner-principal"),
            Option.Flag("describe", "print the tokens that the user may see").Excludes("renew-time-period", "max-life-time-period", "hmac", "expiry-time-period"),
            Option.OptionalValue("owner-principal", "PRINCIPAL", "the owner of the new token, or of the tokens to describe, such as User:ann").Repeated(),
            Option.OptionalValue("renewer-principal", "PRINCIPAL", "a principal that may renew the new token").Repeated(),
            Option.OptionalValue("max-life-time-period", "MS", "the longest life of the new token; -1 for the broker's limit").Long(),
            Option.OptionalValue("renew-time-period", "MS", "the time from now until the token expires; -1 for the broker's default").Long(),
            Option.OptionalValue("expiry-time-period", "MS", "the time from now until the token expires; -1 ends it at once").Long(),
            Option.OptionalValue("hmac", "BASE64", "the HMAC of the token to renew or expire"),
            Option.Output(),
        ],
        OnFailure = AdminCalls.Report,
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Count("create", "renew", "expire", "describe") != 1)
        {
            throw new UsageException("Command must include exactly one action: --create, --renew, --expire or --describe");
        }

        await (arguments.Has("create") ? CreateAsync(run) : arguments.Has("describe") ? DescribeAsync(run) : ChangeExpiryAsync(run, arguments.Has("renew")));
        return 0;
    }

    private static async Task CreateAsync(ToolRun run)
    {
        long lifetime = PeriodOf(run, "max-life-time-period");
        List<Principal> renewers = AclSelection.Principals(run.Arguments, "renewer-principal");
        var request = new CreateDelegationTokenRequest { MaxLifetimeMs = lifetime };
        renewers.ForEach(renewer => request.Renewers.Add(new() { PrincipalType = renewer.Type, PrincipalName = renewer.Name }));
        if (AclSelection.Principals(run.Arguments, "owner-principal") is [var owner, ..])
        {
            (request.OwnerPrincipalType, request.OwnerPrincipalName) = (owner.Type, owner.Name);
        }

        KafkaClient client = await run.ConnectAsync();
        run.Out.WriteLine($"Calling create token operation with renewers :[{string.Join(", ", renewers)}] , max-life-time-period :{lifetime}");
        run.Call = "createDelegationToken";
        CreateDelegationTokenResponse created = await client.SendAsync(Destination.Any, request);
        ToolException.ThrowIfError(created.ErrorCode);
        run.Out.WriteLine($"Created delegation token with tokenId : {created.TokenId}");
        var token = new Token
        {
            TokenId = created.TokenId,
            Hmac = created.Hmac,
            PrincipalType = created.PrincipalType,
            PrincipalName = created.PrincipalName,
            TokenRequesterPrincipalType = created.TokenRequesterPrincipalType,
            TokenRequesterPrincipalName = created.TokenRequesterPrincipalName,
            IssueTimestamp = created.IssueTimestampMs,
            ExpiryTimestamp = created.ExpiryTimestampMs,
            MaxTimestamp = created.MaxTimestampMs,
        };
        renewers.ForEach(renewer => token.Renewers.Add(new() { PrincipalType = renewer.Type, PrincipalName = renewer.Name }));
        Print(run, [token]);
    }

    private static async Task DescribeAsync(ToolRun run)
    {
        List<Principal> owners = AclSelection.Principals(run.Arguments, "owner-principal");
        KafkaClient client = await run.ConnectAsync();
        run.Out.WriteLine($"Calling describe token operation for {(owners.Count == 0 ? "current user." : $"owners: [{string.Join(", ", owners)}]")}");

        // An empty list would match no token.
        var request = new DescribeDelegationTokenRequest { Owners = owners.Count == 0 ? null : [] };
        owners.ForEach(owner => request.Owners!.Add(new() { PrincipalType = owner.Type, PrincipalName = owner.Name }));
        run.Call = "describeDelegationToken";
        DescribeDelegationTokenResponse response = await client.SendAsync(Destination.Any, request);
        ToolException.ThrowIfError(response.ErrorCode);
        run.Out.Print($"Total number of tokens : {response.Tokens.Count}");
        Print(run, response.Tokens.OrderBy(token => token.TokenId, StringComparer.Ordinal));
    }

    private static async Task ChangeExpiryAsync(ToolRun run, bool isRenewal)
    {
        string text = ValueOf(run, "hmac"), verb = isRenewal ? "renew" : "expire";
        long period = PeriodOf(run, isRenewal ? "renew-time-period" : "expiry-time-period"), expiry;
        byte[] hmac = Convert.FromBase64String(text);
        KafkaClient client = await run.ConnectAsync();
        run.Out.WriteLine($"Calling {verb} token operation with hmac :{text} , {verb}-time-period :{period}");
        run.Call = $"{verb}DelegationToken";
        if (isRenewal)
        {
            RenewDelegationTokenResponse response = await client.SendAsync(Destination.Any, new RenewDelegationTokenRequest { Hmac = hmac, RenewPeriodMs = period });
            ToolException.ThrowIfError(response.ErrorCode);
            expiry = response.ExpiryTimestampMs;
        }
        else
        {
            ExpireDelegationTokenResponse response = await client.SendAsync(Destination.Any, new ExpireDelegationTokenRequest { Hmac = hmac, ExpiryTimePeriodMs = period });
            ToolException.ThrowIfError(response.ErrorCode);
            expiry = response.ExpiryTimestampMs;
        }

        run.Print($"Completed {verb} operation. New expiry date : {DateOf(run, expiry)}", new() { ["expiryTimestamp"] = expiry });
    }

    /// <summary>An empty line precedes each row, so this is no <see cref="Table"/>.</summary>
    private static void Print(ToolRun run, IEnumerable<Token> tokens)
    {
        run.Out.WriteLine(run.IsJson ? "" : Row("TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE"));
        foreach (Token token in tokens)
        {
            string hmac = Convert.ToBase64String(token.Hmac.Span), owner = $"{token.PrincipalType}:{token.PrincipalName}";
            string requester = token.TokenRequesterPrincipalType.Length == 0 ? owner : $"{token.TokenRequesterPrincipalType}:{token.TokenRequesterPrincipalName}";
            List<string> renewers = token.Renewers.ConvertAll(renewer => $"{renewer.PrincipalType}:{renewer.PrincipalName}");
            string row = Row(
                token.TokenId, hmac, owner, requester, $"[{string.Join(", ", renewers)}]",
                DateOf(run, token.IssueTimestamp), DateOf(run, token.ExpiryTimestamp), DateOf(run, token.MaxTimestamp));
            run.Print(row, new()
            {
                ["tokenId"] = token.TokenId,
                ["hmac"] = hmac,
                ["owner"] = owner,
                ["requester"] = requester,
                ["renewers"] = renewers,
                ["issueTimestamp"] = token.IssueTimestamp,
                ["expiryTimestamp"] = token.ExpiryTimestamp,
                ["maxTimestamp"] = token.MaxTimestamp,
            });
        }

        string Row(params string[] cells) => "\n" + string.Join(' ', cells.Select((cell, index) => run.OneLine(cell).PadRight(index switch { 1 => 30, 4 => 25, _ => 15 })));
    }

    private static long PeriodOf(ToolRun run, string option) => run.Arguments.Long(option) ?? JavaText.ParseLong(ValueOf(run, option));

    private static string ValueOf(ToolRun run, string option)
    {
        run.Arguments.Require(option);
        return run.Arguments.Text(option) ?? throw new UsageException($"Option {option} requires an argument") { Advice = $"Write --{option}=VALUE." };
    }

    private static string DateOf(ToolRun run, long timestamp) => TimeZoneInfo
        .ConvertTime(DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(timestamp, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())), run.Time.LocalTimeZone)
        .ToString("yyyy-MM-dd'T'HH:mm", CultureInfo.InvariantCulture);
}
