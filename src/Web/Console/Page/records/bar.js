import { formatIso, formatWhen, get, html, path, plural, setQuery, useEffect, usePoll, useRepeat, useState } from '../ui/index.js';
import { isTime, NOWHERE, placeOf } from './view.js';

/** @typedef {import('./json.js').Bounds} Bounds */
/** @typedef {{id: string, lag: number | null, places: {partition: number, offset: number}[]}} Reader */
/** @typedef {import('../groups/json.js').GroupListReply} Groups */

const STEPS = 500, DRAG_MS = 120, MOST_READERS = 4, MOST_PLACES = 50, MOST_RANGES = 40;

/** @type {Record<import('./record.js').State, string>} */
export const STATES = {
    marker: 'marker', aborted: 'aborted', 'not-replicated': 'not replicated', 'open-transaction': 'open transaction',
    'behind-open-transaction': 'behind an open transaction', 'not-due': 'not due', 'behind-not-due': 'behind one not due',
};

/**
 * Polls the ends of the log, the positions of its groups, and the states of some rows.
 * @param {string} topic
 * @param {() => {partition: number, offset: number}[]} rows
 * @param {(bounds: Bounds) => void} onBounds
 */
export function useLog(topic, rows, onBounds) {
    const [bounds, setBounds] = useState(/** @type {Bounds | undefined} */ (undefined));
    const groups = /** @type {Groups | undefined} */ (usePoll('groups', { topic, offsets: true, limit: MOST_READERS }, { every: 2000, quiet: true }).data);
    const readers = (groups?.groups ?? []).slice(0, MOST_READERS).flatMap(({ id, topics }) =>
        topics.filter(({ name }) => name === topic).map(({ lag, offsets = [] }) => ({ id, lag, places: offsets.filter(({ offset }) => offset >= 0) })));
    useRepeat(async signal => {
        const ends = new Map(bounds?.partitions.map(({ partition, end }) => [partition, end]));
        const positions = readers.flatMap(({ places }) => places.filter(({ partition, offset }) => offset < (ends.get(partition) ?? 0)).slice(0, MOST_PLACES));
        const offsets = [...rows(), ...positions].map(place => `${place.partition}:${place.offset}`).join(',');
        const next = await get(path`topics/${topic}/bounds`, { offsets }, signal);
        onBounds(next);
        if (JSON.stringify(next) !== JSON.stringify(bounds)) setBounds(next);
    }, [topic]);
    return { bounds, readers };
}

/**
 * The log from its first record to its last, by time. Moving the handle shows the topic as it was then.
 * @param {{view: import('./view.js').View, bounds: Bounds | undefined, readers: Reader[]}} props
 */
export function Bar({ view, bounds, readers }) {
    const [dragged, setDragged] = useState(/** @type {number | undefined} */ (undefined));
    const partitions = bounds?.partitions.filter(({ partition }) => !view.scope.partition || view.scope.partition.split(',').includes(String(partition))) ?? [];
    const times = partitions.flatMap(({ firstTime, lastTime }) => [firstTime, lastTime]).filter(isTime);
    const first = times.reduce((a, b) => Math.min(a, b), Infinity), last = times.reduce((a, b) => Math.max(a, b), 0);
    const share = (/** @type {number} */ time) => last > first ? Math.max(0, Math.min(1, (time - first) / (last - first))) : 1;
    const timeAt = (/** @type {number} */ step) => Math.round(first + (last - first) * step / STEPS);
    const home = view.isOldest ? 0 : STEPS;
    useEffect(() => {
        if (dragged === undefined) return;
        // Browsers limit how often the address may change.
        const timer = setTimeout(() => {
            setQuery({ ...NOWHERE, order: view.isOldest && 'oldest', at: dragged !== home && formatIso(timeAt(dragged)) });
            setDragged(undefined);
        }, DRAG_MS);
        return () => clearTimeout(timer);
    }, [dragged]);
    if (times.length === 0) return html`<div class="records-bar" />`;

    const step = dragged ?? (view.time === undefined ? home : Math.round(share(view.time) * STEPS));
    const known = new Map(bounds?.offsets.map(state => [placeOf(state), state.timestamp]));
    const shown = new Set(partitions.map(({ partition }) => partition));
    const marks = readers.flatMap(({ id, lag, places }) => {
        const behind = places.filter(({ partition }) => shown.has(partition)).map(place => known.get(placeOf(place))).filter(isTime);
        return behind.length > 0 || lag === 0 ? { id, lag, at: behind.length > 0 ? share(Math.min(...behind)) : 1 } : [];
    }).sort((a, b) => a.at - b.at);
    const ranges = partitions.flatMap(({ partition, hidden }) => hidden.map(range => ({ partition, ...range })))
        .sort((a, b) => Number(b.state === 'aborted') - Number(a.state === 'aborted')).slice(-MOST_RANGES);
    const percent = (/** @type {number} */ part) => `${100 * part}%`;
    return html`
        <div class="records-bar" role="group" aria-label="Log">
            <small>${formatWhen(first)}</small>
            <div class="records-track">
                <div class="records-readers">
                    ${marks.map(({ id, lag, at }, index) => html`
                        <span style=${{ flexBasis: percent(at - (marks[index - 1]?.at ?? 0)) }}>
                            <a href=${path`#/groups/${id}`} title=${`${id}: ${lag === null ? 'unknown lag' : `${plural(lag, 'record')} behind`}`}>${id}</a>
                        </span>`)}
                </div>
                <div class="records-ranges">
                    ${ranges.map(({ partition, state, from, to, fromTime, toTime }) => html`
                        <span class=${state === 'aborted' ? 'bad' : 'wait'} role="img" aria-label=${`${STATES[state]}: offsets ${from} to ${to - 1} of partition ${partition}`}
                            style=${{ right: `min(100% - 14px, ${percent(1 - share(toTime))})`, width: percent(share(toTime) - share(fromTime)) }} />`)}
                    ${marks.map(({ at }) => html`<i style=${{ left: percent(at) }} />`)}
                </div>
                <input type="range" min="0" max=${STEPS} value=${step} aria-label="Time in the log" aria-valuetext=${formatWhen(timeAt(step))}
                    title=${[...new Set(ranges.map(({ state }) => STATES[state]))].map(state => `Striped: ${state}`).join('\n') || 'Drag to see an earlier time'}
                    onInput=${(/** @type {{currentTarget: HTMLInputElement}} */ event) => setDragged(event.currentTarget.valueAsNumber)} />
            </div>
            <small>${formatWhen(last)}</small>
        </div>`;
}
