// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface BrokerDetails {
    leaders: number;
    replicas: number;
    inSync: number;
    missing: string | null;
    disks: Disk[];
    id: number;
    rack: string | null;
    state: BrokerState;
    listeners: BrokerListener[];
}

export interface BrokerList {
    clusterId: string;
    self: number;
    controller: number | null;
    maySeeSettings: boolean;
    brokers: (ListedBroker | BrokerDetails)[];
}

export interface BrokerListener {
    name: string;
    protocol: string;
    address: string;
}

export interface BrokerSettings {
    settings: import('../topics/json.js').Setting[];
}

export type BrokerState = 'running' | 'stopping' | 'down';

export interface Disk {
    path: string;
    size: number | null;
    free: number | null;
    state: string;
    reason: string | null;
}

export interface DiskList {
    disks: Disk[];
}

export interface ListedBroker {
    id: number;
    rack: string | null;
    state: BrokerState;
    listeners: BrokerListener[];
}
