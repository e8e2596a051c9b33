import { isGap } from './feed.js';

/** @typedef {import('./feed.js').Item} Item */

/**
 * The rows of Latest per key whose key is listed in several partitions, each with all rows of that key. Cut keys cannot be compared.
 * @param {import('./view.js').View} view
 * @param {Item[]} items
 */
export function splitKeysOf(view, items) {
    /** @type {Map<string, import('./feed.js').Entry[]>} */
    const byKey = new Map();
    for (const item of view.scope.latest ? items : []) {
        if (isGap(item) || !item.key || item.key.cut) continue;
        const identity = JSON.stringify(item.key);
        byKey.set(identity, [...byKey.get(identity) ?? [], item]);
    }
    const split = [...byKey.values()].filter(rows => rows.some(row => row.partition !== rows[0].partition));
    return { count: split.length, rows: new Map(split.flatMap(rows => rows.map(row => [row, rows]))) };
}
