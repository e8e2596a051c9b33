// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface FlowGroup {
    id: string;
    members: number;
    reads: FlowRead[];
}

export interface FlowProducer {
    name: string;
    link: string;
    clients: number;
    connected: boolean;
    writes: FlowWrite[];
}

export interface FlowRead {
    topic: string;
    rate: number | null;
    lag: number | null;
    lagAccuracy: import('../groups/json.js').LagAccuracy;
    growing: boolean;
}

export interface FlowReply {
    producers: FlowProducer[];
    topics: FlowTopic[];
    groups: FlowGroup[];
    producerCount: number;
    topicCount: number;
    groupCount: number;
    missing: string[];
}

export interface FlowTopic {
    name: string;
    rate: number | null;
    unavailablePartitions: number;
}

export interface FlowWrite {
    topic: string;
    rate: number | null;
}

export interface LinkedName {
    text: string;
    link: string;
}

export interface OverviewReply {
    bootstrap: string;
    brokers: number;
    registeredBrokers: number;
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
    severity: Severity;
    code: string | null;
    id: string | null;
    cause: string | null;
    names: LinkedName[];
    action: ProblemAction | null;
}

export interface ProblemAction {
    label: string;
    link: string;
}

export type Severity = 'outage' | 'warning' | 'hint';

export interface ThroughputReply {
    from: number;
    stepMs: number;
    records: number[];
    complete: boolean;
    missing: string[];
}
