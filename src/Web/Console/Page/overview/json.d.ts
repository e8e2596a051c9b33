// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface OverviewReply {
    bootstrap: string;
    brokers: number;
    topics: number;
    groups: number;
    lag: number;
    problemCount: number;
    problems: Problem[];
}

export interface Problem {
    message: string;
    remedy: string;
    link: string;
}

export interface ThroughputReply {
    from: number;
    stepMs: number;
    records: number[];
    complete: boolean;
    missing: string[];
}
