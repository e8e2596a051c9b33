// The JSON of the groups routes, below api/v1/. Times are milliseconds since 1970, and null means unknown.

export interface GroupList {
    groups: ListedGroup[];
    offset: number;
    total: number;
    /** A sentence for each broker whose groups are missing. */
    unanswered: string[];
}

export interface ListedGroup {
    id: string;
    type: string;
    state: string;
    members: number;
    lag: number | null;
    growing: boolean;
    changed: number | null;
    topicCount: number;
    topics: { name: string; lag: number | null; offsets?: { partition: number; offset: number }[] }[];
}

export type MemberStatus = 'reading' | 'idle' | 'not-fetching' | 'rebalancing' | 'silent' | 'disconnected' | 'away';

export interface GroupDetail {
    id: string;
    type: string;
    state: string;
    protocol: string;
    assignor: string | null;
    coordinator: number | null;
    now: number;
    lag: number | null;
    /** What a rebalance waits for. */
    rebalance: string | null;
    topics: string[];
    /** Subscribed topics that do not exist. */
    missingTopics: string[];
    mayMove: boolean;
    mayDelete: boolean;
    memberCount: number;
    members: Member[];
    offset: number;
    partitionCount: number;
    partitions: Partition[];
    history: [time: number, lag: number][];
}

export interface Member {
    id: string;
    instanceId: string | null;
    clientId: string;
    host: string;
    port: number | null;
    software: string | null;
    /** The id of its client's page. */
    client: string | null;
    lastHeartbeat: number | null;
    lastFetch: number | null;
    partitions: number;
    status: MemberStatus;
    waitsForRecords: boolean;
    note: string;
    blockedUntil: number | null;
}

export interface Partition {
    topic: string;
    partition: number;
    offset: number | null;
    end: number | null;
    lag: number | null;
    holderCount: number;
    /** Ids of members, live ones first. */
    holders: string[];
    next: string | null;
    status: MemberStatus | 'no-holder';
    blockedUntil: number | null;
    missing: string | null;
}

export interface MovePlan {
    partitionCount: number;
    partitions: { topic: string; partition: number; old: number | null; new: number | null; lag: number | null; note: string | null }[];
}
