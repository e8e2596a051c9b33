// The JSON of the routes of topics and settings, below api/v1/.

/** They are null or 0 if no leader has reported them. */
export interface Figures {
    records: number | null;
    estimate: boolean;
    /** Bytes of one replica. It is also null without the right to see it. */
    size: number | null;
    /** Records per second. */
    rate: number;
    /** The time of the newest record. */
    changed: number | null;
}

export interface Topic extends Figures {
    name: string;
    internal: boolean;
    partitions: number;
    replicationFactor: number;
    unavailablePartitions: number;
    underReplicatedPartitions: number;
    readerCount: number;
    /** The five groups with the most lag. */
    readers: { group: string; lag: number | null }[];
}

export interface Page {
    offset: number;
    total: number;
    /** A sentence for each broker that did not answer. */
    missing: string[];
}

export interface TopicList extends Page {
    topics: Topic[];
    unfiltered: number;
    hiddenInternal: number;
    after: string | null;
    mayCreate: boolean;
}

export interface TopicDetails extends Topic {
    id: string;
    compacted: boolean;
    may: Record<'seeSettings' | 'clone' | 'addPartitions' | 'empty' | 'delete', boolean>;
    missing: string[];
}

export interface Partition extends Figures {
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
}

export interface Setting {
    name: string;
    value: string | null;
    readable: string | null;
    secret: boolean;
    source: 'topic' | 'broker' | 'cluster' | 'start' | 'default';
    /** The setting that supplies the value, if it has another name. */
    from: string | null;
    /** Where a value of the source `start` was given. */
    origin: string | null;
    /** What applies without the topic's own value. */
    inherited?: string;
    description: string;
    withoutEffect: string | null;
}
