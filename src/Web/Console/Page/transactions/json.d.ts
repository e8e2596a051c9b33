// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface AbortPlan {
    dryRun: boolean;
    planId?: string;
    plan: string;
    command: string | null;
    id: string;
    state: string;
    producerId: string;
    producerEpoch: number;
    started: number;
    ageMs: number;
    timeoutMs: number;
    leftMs: number;
    effect: string;
    client: string | null;
    clientName: string | null;
    disconnected: boolean;
    commitsOffsets: boolean;
    partitionCount: number;
    partitions: TransactionPartition[];
}

export interface AbortRequest {
    started?: number | string | null;
}

export interface ListedTransaction {
    id: string;
    state: string;
    producerId: string;
    producerEpoch: number;
    started: number;
    ageMs: number;
    timeoutMs: number;
    leftMs: number;
    effect: string;
    client: string | null;
    clientName: string | null;
    disconnected: boolean;
    commitsOffsets: boolean;
    partitionCount: number;
    partitions: TransactionPartition[];
    mayAbort: boolean;
}

export interface TransactionListReply {
    transactions: ListedTransaction[];
    total: number;
    missing: string[];
    restricted: boolean;
}

export interface TransactionPartition {
    topic: string;
    partition: number;
    firstOffset: string | null;
    hidden: number | null;
    hiddenIsEstimate: boolean;
    groups: string[];
}
