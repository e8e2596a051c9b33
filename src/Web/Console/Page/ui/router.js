import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { redraw } from './html.js';

/** @typedef {Record<string, string | number | boolean | null | undefined>} Query Empty, false and missing values are left out. */

const KEPT_ENTRIES = 30;

/** @type {Map<number, Map<string, any>>} What Back restores, for each entry of the browser's history. */
const entries = new Map();

/** @type {Set<{current: (() => boolean) | null}>} */
const guards = new Set();

/** The current address: `#/topics/a?q=b` has the segments `topics` and `a`. `kept` belongs to its history entry. */
export const route = { segments: /** @type {string[]} */ ([]), query: new URLSearchParams(), kept: /** @type {Map<string, any>} */ (new Map()) };

/**
 * Percent-encodes each value once: path`topics/${name}/records`.
 * @param {TemplateStringsArray} parts
 * @param {(string | number)[]} values
 */
export const path = (parts, ...values) => parts.reduce((all, part, index) => all + encode(values[index - 1]) + part);

/** @param {string | number | boolean} value */
const encode = value => encodeURIComponent(String(value).toWellFormed());

/**
 * @param {string} address
 * @param {Query} [query]
 */
export function withQuery(address, query = {}) {
    const pairs = Object.entries(query).flatMap(([name, value]) => value || value === 0 ? `${encode(name)}=${encode(value).replaceAll('%3A', ':')}` : []);
    return pairs.length === 0 ? address : address + (address.includes('?') ? '&' : '?') + pairs.join('&');
}

/**
 * Opens an address such as `#/topics`. With `replace`, Back skips the current one.
 * @param {string} address
 * @param {{replace?: boolean}} [options]
 */
export function go(address, { replace = false } = {}) {
    read(address);
    try {
        if (replace) history.replaceState(history.state, '', address);
        else history.pushState({ id: Math.random(), index: shownIndex + 1, previous: location.hash || '#/' }, '', address);
    } catch {
        // Browsers limit the rate of these calls. The page follows anyway.
    }
    enter();
}

/**
 * Changes values in the address without a new history entry.
 * @param {Query} changes
 */
export function setQuery(changes) {
    const query = Object.fromEntries([...route.query].map(([name, value]) => [name, value || true]));
    go(withQuery(location.hash.split('?')[0] || '#/', { ...query, ...changes }), { replace: true });
}

/**
 * Leaves for an address. If the user came from that page, this is the browser's Back, which restores the view.
 * @param {string} address
 */
export function goBack(address) {
    if (history.state?.previous?.split('?')[0] === address.split('?')[0]) history.back();
    else go(address);
}

/**
 * Like `useState`, but Back and Forward restore the value. The name is unique within the page.
 * @template T
 * @param {string} name
 * @param {T} initial
 */
export function useKept(name, initial) {
    const state = useState(() => /** @type {T} */ (route.kept.has(name) ? route.kept.get(name) : initial));
    useLayoutEffect(() => void route.kept.set(name, state[0]));
    return state;
}

/**
 * Asks a function before Back or Forward changes the address. The browser itself asks before it leaves or reloads the console.
 * @param {(() => boolean) | null} mayLeave Null asks nothing.
 */
export function useLeaveGuard(mayLeave) {
    const latest = useRef(mayLeave);
    latest.current = mayLeave;
    useLayoutEffect(() => {
        if (!mayLeave) return;
        const stop = new AbortController();
        guards.add(latest);
        addEventListener('beforeunload', event => event.preventDefault(), { signal: stop.signal });
        return () => {
            guards.delete(latest);
            stop.abort();
        };
    }, [!mayLeave]);
}

/** @param {string} address */
function read(address) {
    const [segments, ...query] = address.replace(/^#?\/?/, '').split('?');
    route.segments = segments.split('/').filter(Boolean).map(segment => {
        try {
            return decodeURIComponent(segment);
        } catch {
            return segment;
        }
    });
    // A plus sign is part of a time's offset, not a space.
    route.query = new URLSearchParams(query.join('?').replaceAll('+', '%2B'));
}

function enter() {
    const id = history.state?.id;
    route.kept = entries.get(id) ?? new Map();
    entries.delete(id);
    entries.set(id, route.kept);
    if (entries.size > KEPT_ENTRIES) entries.delete([...entries.keys()][0]);
    shown = location.hash || '#/';
    shownIndex = history.state?.index ?? 0;
    redraw();
}

function follow() {
    if (!history.state?.id) history.replaceState({ id: Math.random(), index: shownIndex + 1, previous: shown }, '');
    // The browser has moved already, so a refusal moves it back.
    const stepsBack = shownIndex - history.state.index;
    if (stepsBack && [...guards].some(guard => guard.current?.() === false)) {
        history.go(stepsBack);
        return;
    }
    read(location.hash);
    enter();
}

let shown = '', shownIndex = 0;
history.scrollRestoration = 'manual';
addEventListener('popstate', follow);
follow();
