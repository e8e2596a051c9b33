// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.

export interface EmptyRequest {
}

export interface ErrorReply {
    error?: string;
    message: string;
    setting?: string;
}

export interface PlanReply {
    dryRun: boolean;
    plan: string;
    command: string | null;
}
