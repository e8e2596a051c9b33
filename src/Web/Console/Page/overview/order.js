import { useRef } from '../ui/index.js';

/**
 * Busy rows would change places with every poll. So rows keep their order while they are in the list, and new ones enter on top.
 * @template Row
 * @param {Row[] | undefined} rows
 * @param {(row: Row) => string} keyOf
 */
export function useSteadyOrder(rows, keyOf) {
    const order = useRef(/** @type {string[]} */ ([]));
    const steady = rows?.toSorted((a, b) => order.current.indexOf(keyOf(a)) - order.current.indexOf(keyOf(b)));
    order.current = steady?.map(keyOf) ?? [];
    return steady;
}
