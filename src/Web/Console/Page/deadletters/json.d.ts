// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface DeadLetterCause {
    group: string;
    source: string;
    reason: string;
    minDeliveries: number;
    deliveries: number;
    count: number;
    newest: number;
}

export interface DeadLetterList {
    topics: DeadLetterTopic[];
    missing: string[];
    frameworks?: FrameworkTopic[];
}

export interface DeadLetterTopic {
    topic: string;
    waiting: number;
    sentBack: number;
    complete: boolean;
    causes: DeadLetterCause[];
    missing?: string[];
}

export interface FrameworkTopic {
    topic: string;
    headers: string;
}

export interface LeftLetters {
    reason: string;
    count: number;
}

export interface ListedLetter {
    partition: number;
    offset: string;
    source: string;
    sourcePartition: number;
    sourceOffset: string;
    group: string;
    reason: string;
    deliveries: number;
    timestamp: number;
    problem: string | null;
    destination: string | null;
    destinationPartition: number | null;
    key: string | null;
    value: string | null;
}

export interface ProbeReply {
    found: boolean;
}

export interface RedrivePlan {
    dryRun: boolean;
    planId?: string;
    plan: string;
    command: string | null;
    count: number;
    partitions: RedriveTarget[];
    left: LeftLetters[];
    letters: ListedLetter[];
    warnings?: string[];
    terms: string[];
    ends: string;
}

export interface RedriveRequest {
    source?: unknown;
    partition?: unknown;
    offsets?: unknown;
    group?: unknown;
    reason?: unknown;
    since?: unknown;
    before?: unknown;
    limit?: unknown;
    headers?: unknown;
    to?: unknown;
    topicFrom?: unknown;
    keyFrom?: unknown;
    keyAs?: unknown;
    valueFrom?: unknown;
    valueAs?: unknown;
    headersFrom?: unknown;
    headersAs?: unknown;
    partitioner?: unknown;
    copies?: unknown;
    allow?: unknown;
    allowCompacted?: unknown;
    dropHeader?: unknown;
    where?: unknown;
    ends?: unknown;
    again?: unknown;
}

export interface RedriveTarget {
    topic: string;
    partition: number;
    count: number;
}
