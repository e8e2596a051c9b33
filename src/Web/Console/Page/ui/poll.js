import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ApiError, fetchApi, parseJson } from './api.js';
import { route, withQuery } from './router.js';

/** @import { Query } from './router.js' */

const POLL_MS = 500;

/** @type {Set<string>} The requests behind the current page, for its curl button. */
export const shownRequests = new Set();

/** Makes every poll ask now, for example after a change. */
export const refresh = () => void dispatchEvent(new Event('refresh'));

/**
 * Runs a step now and then repeatedly while the tab is visible. Steps never overlap, and a slow one is followed by an equally long pause.
 * The signal aborts when a dependency changes or the component leaves. An `ApiError` does not end the repetition.
 * @param {((signal: AbortSignal) => Promise<unknown>) | null} step
 * @param {unknown[]} dependencies
 * @param {number} [every] Milliseconds. With 0, the step repeats only after a failure and on `refresh()`.
 */
export function useRepeat(step, dependencies, every = POLL_MS) {
    const latest = useRef(step);
    latest.current = step;
    useLayoutEffect(() => {
        if (!step) return;
        const stop = new AbortController();
        const { signal } = stop;
        let timer = 0, isRunning = false, isWanted = false;
        const run = async () => {
            clearTimeout(timer);
            isWanted = isRunning;
            if (isRunning) return;
            isRunning = true;
            const start = performance.now();
            let pause = every;
            try {
                await latest.current?.(signal);
            } catch (error) {
                pause ||= 4 * POLL_MS;
                // A connection that breaks within an answer gives a TypeError without a stack of ours.
                if (!signal.aborted && !(error instanceof ApiError) && !/network|fetch|load failed/i.test(String(error))) reportError(error);
            }
            isRunning = false;
            if (signal.aborted) return;
            if (isWanted) run();
            else if (pause) timer = setTimeout(runIfVisible, Math.max(pause, Math.min(performance.now() - start, 5000)));
        };
        const runIfVisible = () => document.hidden || run();
        addEventListener('refresh', run, { signal });
        document.addEventListener('visibilitychange', runIfVisible, { signal });
        run();
        return () => {
            stop.abort();
            clearTimeout(timer);
        };
    }, [...dependencies, !step, every]);
}

/**
 * Lists a request under the page's curl button. `usePoll` does this itself.
 * @param {string | null} path
 * @param {Query} [query]
 */
export function useShownRequest(path, query) {
    const address = path === null ? null : withQuery(path, query);
    useEffect(() => {
        if (address === null) return;
        shownRequests.add(address);
        return () => void shownRequests.delete(address);
    }, [address]);
}

/**
 * Keeps the answer to a GET request current. While only the query changes, the last data stays and `loading` is true.
 * While the broker is gone, the data stays too. A refusal removes it. Back shows the earlier data at once.
 * @template [T=any]
 * @param {string | null} path Null asks for nothing.
 * @param {Query} [query]
 * @param {{every?: number, quiet?: boolean}} [options] `quiet` keeps the request off the curl button.
 * @returns {{data: T | undefined, error: ApiError | undefined, loading: boolean}}
 */
export function usePoll(path, query, { every, quiet } = {}) {
    const address = path === null ? null : withQuery(path, query);
    /** @typedef {{path?: string | null, address?: string | null, text?: string, data?: T, error?: ApiError}} Answer */
    const [answer, setAnswer] = useState(() => /** @type {Answer} */ (route.kept.get(`GET ${path}`) ?? {}));
    useLayoutEffect(() => void (quiet || route.kept.set(`GET ${answer.path}`, answer)));
    useShownRequest(quiet ? null : address);
    useRepeat(address === null ? null : async signal => {
        try {
            const text = await (await fetchApi({ path: address }, signal)).text();
            signal.throwIfAborted();
            if (text !== answer.text || address !== answer.address) setAnswer({ path, address, text, data: parseJson(text) });
        } catch (error) {
            if (error instanceof ApiError && !signal.aborted) {
                const data = answer.path === path && (error.status === 0 || error.status >= 429) ? answer.data : undefined;
                setAnswer({ path, address, data, error: error.status === 0 && data ? undefined : error });
            }
            throw error;
        }
    }, [address], every);
    const isSamePath = answer.path === path;
    return { data: isSamePath ? answer.data : undefined, error: isSamePath ? answer.error : undefined, loading: address !== null && answer.address !== address };
}
