// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface ConsumedPartition {
    topic: string;
    partition: number;
    offset: number | null;
    committed: number | null;
    end: number | null;
    lag: number | null;
    holderCount: number;
    holders: string[];
    next: string | null;
    status: MemberStatus;
    blockedUntil: number | null;
    missing: string | null;
}

export interface ConsumedTopic {
    name: string;
    lag: number | null;
    offsets?: StoredOffset[];
}

export interface FormerMember {
    clientId: string;
    cause: string;
    joined: number | null;
    left: number;
}

export interface GroupListReply {
    groups: ListedGroup[];
    offset: number;
    total: number;
    after: string | null;
    unanswered: string[];
}

export interface GroupReply {
    id: string;
    type: string;
    state: string;
    protocol: string;
    assignor: string | null;
    epoch: number;
    coordinator: number | null;
    now: number;
    lag: number | null;
    lagAccuracy: LagAccuracy;
    problem: import('../overview/json.js').Problem | null;
    stuckAt: StuckRecord[];
    departures: FormerMember[];
    rebalance: string | null;
    rebalanceEnds: number | null;
    topics: string[];
    missingTopics: string[];
    mayMove: boolean;
    mayDelete: boolean;
    memberCount: number;
    members: ListedMember[];
    offset: number;
    partitionCount: number;
    partitions: ConsumedPartition[];
    after: string | null;
    history: [time: number, lag: number][];
}

export type LagAccuracy = 'exact' | 'at-least' | 'about';

export interface ListedGroup {
    id: string;
    type: string;
    state: string;
    members: number;
    lag: number | null;
    lagAccuracy: LagAccuracy;
    growing: boolean;
    changed: number | null;
    topicCount: number;
    topics: ConsumedTopic[];
}

export interface ListedMember {
    id: string;
    instanceId: string | null;
    clientId: string;
    host: string;
    port: number | null;
    software: string | null;
    client: string | null;
    lastHeartbeat: number | null;
    lastFetch: number | null;
    sessionEnds: number | null;
    status: Exclude<MemberStatus, 'no-holder' | 'behind-transaction'>;
    waitsForRecords: boolean;
    partitions: number;
    note: string;
    blockedUntil: number | null;
}

export type MemberStatus = 'reading' | 'idle' | 'not-fetching' | 'stalled' | 'rebalancing' | 'silent' | 'disconnected' | 'away' | 'no-holder' | 'behind-transaction';

export interface MovePlan {
    dryRun: boolean;
    planId?: string;
    plan: string;
    command: string | null;
    partitionCount: number;
    partitions: MovedPartition[];
}

export interface MoveRequest {
    to?: string | null;
    time?: unknown;
    count?: number | string | null;
    offset?: number | string | null;
    topics?: (string | null)[] | null;
    partitions?: (number | string | null)[] | null;
}

export interface MovedPartition {
    topic: string;
    partition: number;
    old: number | null;
    new: number | null;
    lag: number | null;
    note: string | null;
}

export interface SkipRequest {
    topic?: string | null;
    partition?: number | string | null;
    offset?: number | string | null;
    withEarlier?: boolean | null;
}

export interface StoredOffset {
    partition: number;
    offset: number;
}

export interface StuckRecord {
    topic: string;
    partition: number;
    offset: number;
    action: import('../overview/json.js').ProblemAction | null;
}
