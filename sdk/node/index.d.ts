/// <reference lib="esnext.disposable" />

/** Starts a cluster. End it with `close` or `await using`. */
export function startKafka(options?: KafkaOptions): Promise<TestKafka>;

/** Runs a test with its own cluster. If the test throws, this prints what the brokers saw. */
export function withKafka<T>(body: TestBody<T>): Promise<T>;
export function withKafka<T>(options: KafkaOptions, body: TestBody<T>): Promise<T>;

/** The server did not start, or an operation failed. An unmet expectation is an AssertionError instead. */
export class CompatError extends Error {}

export type TestBody<T> = (kafka: TestKafka) => T | Promise<T>;
export type Settings = Record<string, string | number | boolean>;
/** Text, bytes, or a value that is written as JSON. */
export type Data = string | Uint8Array | number | boolean | object | null;

export interface KafkaOptions {
    brokers?: number;
    /** Maps topic names to partition counts. */
    topics?: Record<string, number>;
    settings?: Settings;
    /** Files or folders with seed data or a saved state. */
    seed?: string | string[];
    racks?: string[];
    /** Limits clients to the requests of a Kafka release, such as '3.7'. */
    release?: string;
    /** The first broker's port. By default, the brokers use free ports. */
    port?: number;
    /** The findings that do not fail the test, such as `unread-input`. Each failure names its finding. */
    allow?: string | string[];
    /** Turns all warnings into failures, including those of later releases. */
    warningsAsErrors?: boolean;
    /** Uses the cluster of `compat run` instead of a new one. Only `allow` and `warningsAsErrors` can accompany it. */
    attach?: boolean;
}

/** A Kafka cluster with a schema registry, and with its data in memory. */
export interface TestKafka extends AsyncDisposable {
    readonly bootstrapServers: string;
    /** The bootstrap servers as a list, as KafkaJS needs them. */
    readonly addresses: string[];
    readonly schemaRegistryUrl: string;
    readonly consoleUrl: string | null;
    /** The listeners by their upper-case names. `bootstrapServers` belongs to the first. */
    readonly listeners: Record<string, Listener>;
    /** Prints the warnings, discards the cluster and closes its ports. An attached cluster keeps running. */
    close(): Promise<void>;
    /** Prints the warnings, ends all faults and empties all topics except `keep`. The application keeps running. */
    reset(options?: { keep?: string[] }): Promise<void>;
    /** Prints the new warnings now. It rejects if one fails the test. */
    checkWarnings(): Promise<void>;

    createTopic(topic: string, options?: { partitions?: number; replicas?: number; settings?: Settings }): Promise<void>;
    deleteTopic(topic: string): Promise<void>;
    /** Deletes all records. Offsets do not restart at 0. */
    emptyTopic(topic: string): Promise<void>;
    compact(topic: string): Promise<void>;
    send(topic: string, record: Message): Promise<{ partition: number; offset: number }>;
    /** Returns all committed records. */
    read(topic: string, range?: Range): Promise<KafkaRecord[]>;
    /** Returns the end of each partition, for `from`. */
    endOffsets(topic: string): Promise<number[]>;
    /** Returns the schema's id. */
    registerSchema(subject: string, schema: string | object, options?: SchemaOptions): Promise<number>;

    /** Waits until an old or new record matches. An object matches JSON that has at least its members. */
    expectRecord(topic: string, match?: Match & Wait): Promise<KafkaRecord>;
    /** Here a null value and undefined members match anything, so that they cannot hide a record. */
    expectNoRecord(topic: string, match: Match & Required<Wait>): Promise<void>;
    /**
     * Waits until the topic has that many records. More are a failure, but 0 waits until it is empty.
     * A result above 32 MB is read at its first use, or before `close`, `restore`, `compact` and `advanceClock`.
     */
    expectCount(topic: string, count: number, options?: Range & Wait): Promise<KafkaRecord[]>;
    expectCommit(group: string, topic: string, offset: number, options?: Wait & { partition?: number }): Promise<void>;
    /** Waits until the group has committed all current records. */
    expectCaughtUp(group: string, topic: string, wait?: Wait): Promise<void>;
    expectMembers(group: string, count: number, wait?: Wait): Promise<void>;
    /** Waits until the group has that many members, and they will get the next record of each partition. */
    expectBalanced(group: string, count: number, wait?: Wait): Promise<void>;

    brokers(): Promise<Broker[]>;
    /** Starts stopped brokers concurrently, because each waits for a majority of the controllers. */
    start(...brokers: number[]): Promise<void>;
    /** Shuts a broker down cleanly. It keeps its port and data. */
    stop(broker: number): Promise<void>;
    /** Stops and starts a broker. */
    restart(broker: number): Promise<void>;
    /** Ends a broker without a shutdown, like kill -9. */
    kill(broker: number): Promise<void>;
    /** Freezes a broker, like SIGSTOP. */
    pause(broker: number): Promise<void>;
    /** Continues a paused broker. */
    resume(broker: number): Promise<void>;
    /** Simulates a full disk. */
    fillDisk(broker: number): Promise<void>;
    /** Simulates a failed disk. */
    breakDisk(broker: number): Promise<void>;
    /** Ends a disk fault. After `breakDisk`, the broker also needs `restart`. */
    repairDisk(broker: number): Promise<void>;
    /** Ends a broker's isolation. */
    rejoin(broker: number): Promise<void>;
    /** Disconnects a broker from the other brokers, and optionally from clients. */
    isolate(broker: number, options?: { fromClients?: boolean }): Promise<void>;
    moveLeader(topic: string, partition: number, broker: number): Promise<void>;
    leader(topic: string, partition?: number): Promise<number>;
    coordinator(group: string): Promise<number>;
    controller(): Promise<number>;
    /** Opens the cluster to this machine's containers, and returns the addresses for them. */
    forContainers(): Promise<ContainerAddresses>;

    /** Disturbs the clients' requests. */
    addFault(rule: FaultFilter & FaultAction): Promise<Fault>;
    clearFaults(): Promise<void>;
    /** Moves the brokers' clock forward, and returns its new time. */
    advanceClock(ms: number): Promise<Date>;
    /** Keeps the current data for `restore`. */
    snapshot(): Promise<number>;
    /** Writes a state file, such as failure.tar.zst. */
    save(path: string): Promise<void>;
    /** Restarts the brokers with the data of a snapshot or a state file. */
    restore(source: number | string): Promise<void>;

    committed(group: string, topic: string, partition?: number): Promise<number | null>;
    /** Returns the clients' last 10,000 requests. */
    traffic(): Promise<KafkaRequest[]>;
    /** Describes what the brokers saw. It does not reject, so that it cannot hide a test's failure. */
    report(): Promise<string>;
}

export interface Wait {
    /** The default is 30,000. */
    withinMs?: number;
}

export interface Content {
    key?: Data;
    value?: Data;
    headers?: Record<string, Data> | Iterable<[string, Data]>;
}

export interface Range {
    partition?: number;
    /** Ignores the records before this result of `endOffsets`. */
    from?: number[];
}

/** A format, such as 'int' or 'long', stands for the bytes of that Java serializer. */
export interface Formats {
    keyFormat?: string;
    valueFormat?: string;
}

export interface Match extends Range, Formats {
    key?: DataPattern | RegExp | ((key: string) => boolean | Promise<boolean>);
    /** Beside a key, null means a tombstone. A RegExp searches the text. A function gets the parsed JSON, or else the text. */
    value?: DataPattern | RegExp | ((value: any) => boolean | Promise<boolean>);
    headers?: Record<string, DataPattern> | Iterable<[string, DataPattern]>;
    where?: (record: KafkaRecord) => boolean | Promise<boolean>;
    tombstone?: boolean;
    noKey?: boolean;
}

/**
 * Text, bytes or JSON. A nested Date matches each notation of its instant.
 * Members are checked at run time, so that unknown and generic values compile.
 * An undefined member fails the test if the record has it. If all members are undefined, they must be absent or null.
 */
export type DataPattern = Data | DataObject | { [member: string]: unknown };

/** An array, or a value of an interface or class. */
export interface DataObject {
    toString(): string;
    [Symbol.hasInstance]?: never;
    [Symbol.match]?: never;
    [Symbol.toStringTag]?: never;
}

export interface Message extends Content, Formats {
    partition?: number;
    timestamp?: number;
    /** Serializes the value with this subject's latest schema. */
    valueSubject?: string;
    /** Selects a message of a Protobuf schema. */
    valueMessage?: string;
    keySubject?: string;
    keyMessage?: string;
}

/** `key` and `value` are UTF-8 text, or decoded JSON text for data in the schema registry's format. */
export interface KafkaRecord {
    topic: string;
    partition: number;
    offset: number;
    timestamp: number;
    key: string | null;
    value: string | null;
    keyBytes: Uint8Array | null;
    valueBytes: Uint8Array | null;
    headers: { key: string; value: string | null; valueBytes: Uint8Array | null }[];
}

export interface SchemaOptions {
    type?: 'AVRO' | 'JSON' | 'PROTOBUF';
    references?: { name: string; subject: string; version: number }[];
}

/** The addresses of a cluster for a client in a container. */
export interface ContainerAddresses {
    bootstrapServers: string;
    schemaRegistryUrl: string;
}

export interface Listener {
    name: string;
    protocol: string;
    bootstrapServers: string;
    /** The addresses for a client behind a proxy. */
    advertised: string;
}

export interface Broker {
    id: number;
    address: string;
    running: boolean;
    paused: boolean;
    isolated: boolean;
}

/** `answer` is Kafka's name of an error, or an HTTP status for the schema registry. */
export type FaultAction =
    | { answer: string | number; partitions?: number[] }
    | { delayMs: number }
    | { cutAnswer: number }
    | { drop: true }
    | { close: true }
    | { loseAnswer: true }
    | { hold: true };

export interface FaultFilter {
    /** A request's name, such as 'Produce', or 'SchemaRegistry'. */
    api?: string;
    topic?: string;
    client?: string;
    broker?: number;
    subject?: string;
    after?: number;
    times?: number;
    probability?: number;
    seed?: number;
    /** Accepts that the fault never hits. */
    optional?: boolean;
}

export interface Fault {
    /** Waits until the fault has hit that many requests, and returns its hits. */
    expectHits(count?: number, wait?: Wait): Promise<number>;
    /** Ends the fault, and releases the requests that it holds. */
    remove(): Promise<void>;
}

export interface KafkaRequest {
    api: string;
    version: number;
    client: string | null;
    broker: number;
    topics: string[];
    group: string | null;
    errors: string[];
    answered: boolean;
    fault: string | null;
    timestamp: number;
}
