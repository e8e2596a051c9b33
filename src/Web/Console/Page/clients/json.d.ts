// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface ClientListReply {
    clients: ListedClient[];
    total: number;
    unanswered: MissingBroker[];
    restricted: boolean;
}

export interface ClientReply {
    id: string;
    clientId: string;
    software: string;
    host: string;
    user: string;
    port: number;
    open: boolean;
    firstSeen: number;
    lastSeen: number;
    requestCount: number;
    failures: number;
    written: number;
    read: number;
    groups: string[];
    wait?: WaitReport;
    trouble?: Trouble;
    topics: TopicReport[];
    connections: ConnectionReport[];
    requests: RequestReport[];
    unanswered: MissingBroker[];
}

export interface ClientsPart {
    connections: ConnectionReport[];
    requests: RequestReport[];
}

export interface ConnectionReport {
    client: string;
    clientId: string;
    software: string;
    host: string;
    user: string;
    broker: number;
    listener: string;
    port: number;
    openedAt: number;
    closedAt?: number;
    lastRequestAt?: number;
    lastFetchAt?: number;
    lastHeartbeatAt?: number;
    requestCount: number;
    failures: number;
    group?: string;
    memberId?: string;
    transactionalId?: string;
    readsCommitted: boolean;
    progress: Progress;
    advertised?: string;
    succeededAt?: Record<string, number>;
    removedVersions?: string[];
    topics: TopicReport[];
    wait?: WaitReport;
}

export interface ListedClient {
    id: string;
    clientId: string;
    software: string;
    host: string;
    user: string;
    port: number;
    open: boolean;
    firstSeen: number;
    lastSeen: number;
    requestCount: number;
    failures: number;
    written: number;
    read: number;
    groups: string[];
    wait?: WaitReport;
    trouble?: Trouble;
    topics: TopicReport[];
}

export interface MissingBroker {
    broker: number;
    reason: string;
}

export interface NewestClientsReply {
    clients: ListedClient[];
    total: number;
}

export interface PositionReport {
    partition: number;
    offset: number;
    firstOffset: number;
    advancedAt?: number;
    repeatedOffset?: number;
    repeats?: number;
    fetchedAt: number;
}

export type Progress = 0 | 1 | 2 | 3;

export interface RequestListReply {
    requests: RequestReport[];
    total: number;
    unanswered: MissingBroker[];
    restricted: boolean;
}

export interface RequestReport {
    client: string;
    clientId: string;
    software: string;
    host: string;
    user: string;
    broker: number;
    api: string;
    version: number;
    topic?: string;
    partitions: number[];
    group?: string;
    count: number;
    firstAt: number;
    lastAt: number;
    durationMs: number;
    failed: boolean;
    error?: string;
    reason?: string;
    message?: string;
    setting?: string;
    fault?: number;
}

export interface TopicReport {
    name: string;
    written: number;
    read: number;
    lastWriteAt?: number;
    lastReadAt?: number;
    lastFetchAt?: number;
    positions: PositionReport[];
}

export interface Trouble {
    reason: string;
    summary: string;
    message: string;
    setting?: string;
    waiting: boolean;
}

export interface WaitReport {
    reason: string;
    message: string;
    setting?: string;
    api?: string;
    topic?: string;
    group?: string;
    awaitedMember?: string;
    waitedMs: number;
    leftMs?: number;
    fault?: number;
    routine: boolean;
}
