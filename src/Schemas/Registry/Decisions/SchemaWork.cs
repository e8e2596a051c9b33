using Compat.Schemas.Formats;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>The parsing and comparing of one request.</summary>
/// <remarks>
/// A job on small schemas runs at once, under the store's lock. A larger one, or one on JSON Schema, ends the request's run
/// and runs outside the lock.
/// The request then starts again on the current state, and finds the result if the job still has the same inputs.
/// </remarks>
internal sealed class SchemaWork(SchemaCache cache)
{
    /// <summary>Parsing this much takes less than a millisecond.</summary>
    internal const int MaxBytesUnderLock = 16 * 1024;

    /// <summary>Other writers can keep changing a job's inputs. After this many jobs, the rest runs under the lock so that the request ends.</summary>
    private const int MaxDeferredJobs = 16;

    private readonly List<Job> _jobs = [];

    public SchemaCache Cache => cache;

    /// <summary>Runs the job that ended the last run of the request; null if there is none.</summary>
    public Action? Deferred => _jobs is [.., { Result: null } job] ? job.Run : null;

    /// <summary>Whether the size of the deferred job's inputs says nothing about its cost.</summary>
    public bool DeferredMayRunPatterns => _jobs is [.., { Result: null, MayRunPatterns: true }];

    public ParseResult Parse(ResolvedSchema input) => cache.Find(input) ?? (ParseResult)Run("parse", [input], () => cache.Parse(input));

    public byte[] Normalize(ResolvedSchema input, ParseResult parsed) => parsed.Normalized ?? (byte[])Run("normalize", [input], parsed.Normalize);

    /// <summary>Runs a job that does not touch the state. Its name and inputs must determine its result.</summary>
    /// <exception cref="DeferredException">The job is to run outside the lock.</exception>
    public object Run(string name, IReadOnlyList<ResolvedSchema> inputs, Func<object> compute)
    {
        if (_jobs.Find(done => done.Name == name && done.Inputs.SequenceEqual(inputs)) is not { } job)
        {
            job = new(name, inputs, compute);
            if (_jobs.Count < MaxDeferredJobs && (job.IsLarge || job.MayRunPatterns))
            {
                _jobs.Add(job);
                throw new DeferredException();
            }

            job.Run();
        }

        return job.Result is SchemaException invalid ? throw Errors.InvalidSchema(inputs[0].Content.Type, invalid.Message) : job.Result!;
    }

    internal sealed class DeferredException : Exception;

    private sealed class Job(string name, IReadOnlyList<ResolvedSchema> inputs, Func<object> compute)
    {
        public string Name => name;

        public IReadOnlyList<ResolvedSchema> Inputs => inputs;

        public object? Result { get; private set; }

        /// <summary>A regular expression can take a second, however short its schema is.</summary>
        public bool MayRunPatterns => inputs[0].Content.Type == "JSON";

        public bool IsLarge
        {
            get
            {
                long bytes = 0;
                foreach (ResolvedSchema input in inputs)
                {
                    bytes += input.Bytes;
                }

                return bytes > MaxBytesUnderLock;
            }
        }

        public void Run()
        {
            try
            {
                Result = compute();
            }
            catch (SchemaException invalid)
            {
                Result = invalid;
            }
        }
    }
}
