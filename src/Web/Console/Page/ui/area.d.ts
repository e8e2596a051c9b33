import type { ComponentType } from 'preact';
import type { CallerRights } from './json.js';

/** What an area's `area.js` exports as its default. */
export interface Area {
    /**
     * Pages by address pattern, such as `topics/:topic`. The decoded values are the component's props.
     * A component stays mounted while the first two segments of the address stay the same.
     */
    routes: Record<string, ComponentType<any>>;

    menu?: {
        label: string;
        /** The first segment of the address. */
        path: string;
        /** Says whether the entry applies. It is asked every few seconds, so it must be cheap. A failure hides the entry. */
        shown?: (signal: AbortSignal) => boolean | Promise<boolean>;
    };

    /** Entries of the palette on every page, such as `#/topics?new=true`. */
    links?: { label: string; href: string; needs?: keyof CallerRights }[];
}
