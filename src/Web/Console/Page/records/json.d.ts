// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface Bounds {
    partitions: PartitionBounds[];
    offsets: OffsetState[];
    missing: MissingPartitions[];
}

export interface HiddenRange {
    state: import('./record.js').State;
    from: number;
    to: number;
    fromTime: number;
    toTime: number;
}

export interface MissingPartitions {
    partitions: number[];
    message: string;
}

export interface OffsetState {
    partition: number;
    offset: number;
    timestamp: number;
    state?: import('./record.js').State;
    dueAt?: number;
}

export interface PartTemplate {
    format: string;
    subject: string | null;
    schemaId: number;
    message: string | null;
    text: string;
}

export interface PartitionBounds {
    partition: number;
    start: number;
    end: number;
    highWatermark: number;
    stable: number;
    due: number;
    firstTime?: number;
    lastTime?: number;
    hidden: HiddenRange[];
}

export interface PassedRange {
    partition: number;
    from: number;
    to: number;
}

export interface RecordPage {
    records: import('./record.js').Row[];
    after: string;
    before: string;
    read: number;
    of: number;
    complete: boolean;
    partitions: PassedRange[];
    missing: MissingPartitions[];
    terms?: SearchTerm[];
    warnings?: string[];
}

export interface RecordPlace {
    partition: number;
    offset: number;
}

export interface RecordTemplate {
    key: PartTemplate | null;
    value: PartTemplate | null;
}

export interface SearchTerm {
    text: string;
    meaning: string;
    absence: string | null;
    fieldSeen: boolean;
}

export interface SendReply {
    dryRun: boolean;
    planId?: string;
    plan: string;
    command: string | null;
    topic: string;
    count: number;
    skipped: number;
    partitions: Record<string, number>;
    records?: RecordPlace[];
    warnings?: string[];
}
