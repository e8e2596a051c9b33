import { useKept } from './router.js';

const STEP = 50, MARGIN = 25;

/**
 * The part of a long list that a `Table` needs. `query` has `offset` and `limit`, which change only in large steps. Pass `onRange` to the table.
 * @param {string} name Unique within the page.
 * @param {string} [reset] A change of it, such as of the filter, returns to the top.
 */
export function useWindow(name, reset = '') {
    const top = { offset: 0, limit: 2 * STEP, reset };
    const [kept, setKept] = useKept(`${name} window`, top);
    const { offset, limit } = kept.reset === reset ? kept : top;
    const onRange = (/** @type {number} */ first, /** @type {number} */ end) => {
        const from = Math.max(0, Math.floor((first - MARGIN) / STEP) * STEP);
        const next = { offset: from, limit: Math.max(2 * STEP, Math.ceil((end + MARGIN - from) / STEP) * STEP), reset };
        if (next.offset !== kept.offset || next.limit !== kept.limit || reset !== kept.reset) setKept(next);
    };
    return { query: { offset: offset || null, limit }, onRange };
}
