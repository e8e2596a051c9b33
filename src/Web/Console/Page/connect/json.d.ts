// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface ConnectReply {
    bootstrap: string;
    listener: string;
    protocol: string;
    mechanism: string | null;
    mechanisms: string[];
    notes: string[];
    listeners: ListenerAddress[];
    examples: ListedExample[];
}

export interface ListedExample {
    id: string;
    language: string;
    file: string;
    install: string;
    run: string;
    variables: string[];
    text: string;
}

export interface ListenerAddress {
    name: string;
    address: string;
}
