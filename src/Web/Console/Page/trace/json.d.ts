// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface Hop {
    topic: string;
    partition: number;
    offset: number;
    timestamp: number;
    key: string | null;
    value: string | null;
    link: HopLink;
    delayMs: number | null;
    producerId: number | null;
    transactionalId: string | null;
    deadLetter: HopLetter | null;
    groups: HopGroup[];
    groupCount: number;
}

export interface HopGroup {
    group: string;
    state: string;
    offset: number | null;
    members: number;
    message: string;
}

export interface HopLetter {
    reason: string | null;
    group: string | null;
    source: string | null;
}

export interface HopLink {
    kind: string;
    message: string;
}

export interface TraceReply {
    hops: Hop[];
    topics: number;
    records: number;
    gaps: string[];
}
