import { redraw } from './html.js';

/** @type {Map<string, any>} Also holds the values where the browser refuses storage. */
const known = new Map();

/**
 * Reads a preference of this browser. A stored value of another type than the default is ignored.
 * @template T
 * @param {string} name
 * @param {T} initial
 * @returns {T}
 */
export function setting(name, initial) {
    if (!known.has(name)) {
        try {
            known.set(name, JSON.parse(localStorage.getItem(`compat.${name}`) ?? 'null'));
        } catch {
            known.set(name, null);
        }
    }
    const value = known.get(name);
    return value !== null && typeof value === typeof initial && Array.isArray(value) === Array.isArray(initial) ? value : initial;
}

/**
 * Stores a preference. Never store payloads.
 * @param {string} name
 * @param {unknown} value
 */
export function setSetting(name, value) {
    known.set(name, value);
    try {
        localStorage.setItem(`compat.${name}`, JSON.stringify(value));
    } catch {
        // The value lasts until the tab closes.
    }
    redraw();
}

addEventListener('storage', () => {
    known.clear();
    redraw();
});
