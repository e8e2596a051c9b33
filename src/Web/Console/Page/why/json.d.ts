// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface BlockingTransaction {
    id: string | null;
    producerId: string;
    firstOffset: number;
    state: string | null;
    started: number | null;
    ends: number | null;
    clientId: string | null;
    client: string | null;
}

export interface GroupReason {
    group: string | null;
    reason: string;
    message: string;
    remedy: string | null;
    until: number | null;
    setting: string | null;
    link: string | null;
    behind: number | null;
    member: string | null;
    client: string | null;
    deliveries?: number;
    deliveryLimit?: number;
}

export interface WhyReply {
    topic: string;
    partition: number;
    offset: number;
    now: number;
    group: string | null;
    reason: string;
    message: string;
    remedy: string | null;
    until: number | null;
    setting: string | null;
    link: string | null;
    behind: number | null;
    member: string | null;
    client: string | null;
    deliveries?: number;
    deliveryLimit?: number;
    transaction?: BlockingTransaction;
    groupCount?: number;
    groups?: GroupReason[];
}
