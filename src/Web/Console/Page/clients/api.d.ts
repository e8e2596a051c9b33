/** The JSON of the routes for clients. Times are milliseconds since 1970. */

export interface Identity { clientId: string; software: string; host: string; user: string }

export interface Unanswered { broker: number; reason: string }

export interface Wait {
    reason: string; message: string; setting?: string; api?: string; topic?: string; group?: string;
    waitedMs: number; leftMs?: number; fault?: number; routine: boolean;
}

export interface TopicUse { name: string; written: number; read: number; lastWriteAt?: number; lastReadAt?: number; lastFetchAt?: number }

export interface ClientInfo extends Identity {
    id: string; port: number; open: boolean; firstSeen: number; lastSeen: number; requestCount: number; failures: number;
    written: number; read: number; groups: string[]; topics: TopicUse[]; wait?: Wait;
    trouble?: { reason: string; summary: string; message: string; setting?: string; waiting: boolean };
}

export interface ConnectionInfo {
    port: number; host: string; broker: number; listener: string; openedAt: number; closedAt?: number; lastRequestAt?: number;
    requestCount: number; failures: number; group?: string; memberId?: string; transactionalId?: string; topics: TopicUse[]; wait?: Wait;
}

export interface RequestInfo extends Identity {
    client: string; broker: number; api: string; version: number; topic?: string; partitions: number[]; group?: string;
    count: number; firstAt: number; lastAt: number; durationMs: number; failed: boolean;
    error?: string; reason?: string; message?: string; setting?: string; fault?: number;
}

export interface ClientDetails extends ClientInfo { connections: ConnectionInfo[]; requests: RequestInfo[]; unanswered: Unanswered[] }
