// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface ChangeTopicRequest {
    partitions?: number | string | null;
    settings?: Record<string, unknown> | null;
}

export interface CreateTopicPlan {
    dryRun: boolean;
    planId?: string;
    plan: string;
    command: string | null;
    name: string;
    partitions: number | null;
    replicationFactor: number | null;
}

export interface CreateTopicRequest {
    name?: string | null;
    partitions?: number | string | null;
    replicationFactor?: number | string | null;
    settings?: Record<string, unknown> | null;
}

export interface EmptyTopicRequest {
    partition?: number | string | null;
}

export interface FigureSummary {
    records: number | null;
    estimate: boolean;
    size: number | null;
    rate: number;
    changed: number | null;
}

export interface ListedPartition {
    partition: number;
    leader: number | null;
    leaderEpoch: number;
    replicas: number[];
    isr: number[];
    reassigning: boolean;
    start: number | null;
    stable: number | null;
    highWatermark: number | null;
    end: number | null;
    records: number | null;
    estimate: boolean;
    size: number | null;
    rate: number;
    changed: number | null;
}

export interface ListedTopic {
    name: string;
    internal: boolean;
    partitions: number;
    replicationFactor: number;
    unavailablePartitions: number;
    underReplicatedPartitions: number;
    readerCount: number;
    readers: ReaderLag[];
    records: number | null;
    estimate: boolean;
    size: number | null;
    rate: number;
    changed: number | null;
}

export interface PartitionList {
    partitions: ListedPartition[];
    offset: number;
    total: number;
    missing: string[];
}

export interface ReaderLag {
    group: string;
    lag: number | null;
    lagAccuracy?: import('../groups/json.js').LagAccuracy;
}

export interface RemovalPlan {
    dryRun: boolean;
    planId?: string;
    plan: string;
    command: string | null;
    records: number | null;
    warnings?: string[];
}

export interface Setting {
    name: string;
    value: string | null;
    readable: string | null;
    secret: boolean;
    source: SettingSource;
    from: string | null;
    origin: string | null;
    inherited?: string;
    description: string;
    withoutEffect: string | null;
}

export type SettingSource = 'default' | 'topic' | 'broker' | 'cluster' | 'start';

export interface ThroughputReply {
    from: number;
    stepMs: number;
    records: number[];
    missing: string[];
}

export interface TopicDetails {
    id: string;
    compacted: boolean;
    may: TopicRights;
    missing: string[];
    name: string;
    internal: boolean;
    partitions: number;
    replicationFactor: number;
    unavailablePartitions: number;
    underReplicatedPartitions: number;
    readerCount: number;
    readers: ReaderLag[];
    records: number | null;
    estimate: boolean;
    size: number | null;
    rate: number;
    changed: number | null;
}

export interface TopicListReply {
    topics: ListedTopic[];
    offset: number;
    total: number;
    unfiltered: number;
    hiddenInternal: number;
    after: string | null;
    mayCreate: boolean;
    missing: string[];
}

export interface TopicRights {
    seeSettings: boolean;
    clone: boolean;
    addPartitions: boolean;
    empty: boolean;
    delete: boolean;
    read: boolean;
    write: boolean;
}

export interface TopicSettings {
    mayChange: boolean;
    settings: Setting[];
}
