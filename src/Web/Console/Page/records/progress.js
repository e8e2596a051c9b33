import { Button, Empty, formatCount, formatDuration, html, Notice, plural, setQuery } from '../ui/index.js';
import { MOST_ROWS } from './feed.js';
import { splitKeysOf } from './keys.js';
import { NOWHERE } from './view.js';

/** @typedef {import('./feed.js').Feed} Feed */
/** @typedef {import('./view.js').View} View */

const MOST_NAMED_PARTITIONS = 4;

/**
 * Says how much of the topic the list stands for, and stops or continues a search.
 * @param {{feed: Feed, view: View}} props
 */
export function Progress({ feed, view }) {
    const { bottom, left, total } = feed;
    const found = feed.items.length - feed.gaps.length, read = Math.max(0, total - left);
    const isReading = feed.wantsMore(false) && !feed.error && (!bottom || bottom.left > 0);
    const hits = view.scope.latest ? countKeys(found, splitKeysOf(view, feed.items)) : view.scope.q ? plural(found, 'match', 'matches') : plural(found, 'record');
    const words = !bottom ? (feed.isStopped ? 'Stopped before anything was read' : feed.error ? '' : view.isSearch ? 'Searching…' : 'Reading…')
        : !view.isSearch ? (left > 0 ? `${formatCount(found)} shown, up to ${formatCount(left)} more` : plural(found, 'row'))
        : left === 0 ? `${hits} in ${plural(total, 'offset')}; ${feed.missing.length > 0 ? 'some partitions were not read' : `all read in ${formatDuration(feed.spentMs)}`}`
        : `${feed.isStopped ? 'Stopped: ' : isReading ? 'Searching: ' : ''}${hits} in ${formatCount(read)} of ${plural(total, 'offset')}`;
    const carryOn = () => feed.change({ isStopped: false, wanted: Math.max(feed.wanted, feed.items.length + 500) });
    const mayGoOn = feed.isStopped || (view.isSearch && !!bottom && bottom.left > 0 && !feed.isFull);
    return html`
        <span role="status" aria-label="Progress" aria-live=${feed.isStopped || (view.isSearch && !isReading && !view.isLive) ? 'polite' : 'off'} class="quiet">
            ${words}${feed.isStopped && !feed.isCut && feed.gaps.length === 0 && passed(feed)}
        </span>
        ${view.isSearch && isReading && html`<progress aria-label="Offsets read" max=${total || 1} value=${read} />`}
        ${view.isSearch && (isReading || mayGoOn) && html`
            <${Button} shortcut="s" onClick=${isReading ? () => feed.change({ isStopped: true }) : carryOn}>${isReading ? 'Stop' : 'Continue'}<//>`}
        ${feed.isFull && bottom && bottom.left > 0 && html`
            <${Button} shortcut="s" onClick=${() => setQuery({ after: bottom.after })}>Next ${formatCount(MOST_ROWS)}<//>`}`;
}

/**
 * @param {number} rows
 * @param {ReturnType<typeof splitKeysOf>} split
 */
function countKeys(rows, split) {
    const keys = plural(rows - split.rows.size + split.count, 'key');
    return split.count > 0 ? `${keys} (${formatCount(split.count)} in several partitions)` : keys;
}

/** @param {Feed} feed */
function passed(feed) {
    const ranges = [...feed.passed].sort(([a], [b]) => a - b).map(([partition, { from, to }]) => `${formatCount(from)} to ${formatCount(to - 1)} of partition ${partition}`);
    const others = ranges.length - MOST_NAMED_PARTITIONS;
    return ranges.length > 0 && html`
        <span title=${ranges.slice(0, 100).join('\n')}>. Read: ${ranges.slice(0, MOST_NAMED_PARTITIONS).join('; ')}${others > 0 && `; parts of ${formatCount(others)} more`}</span>`;
}

/**
 * Says why the list may have other rows than the user expects.
 * @param {{feed: Feed, view: View, bounds: import('./json.js').Bounds | undefined}} props
 */
export function Doubts({ feed, view: { scope }, bounds }) {
    const terms = feed.items.length > 0 ? feed.terms.filter(term => term.absence && !term.fieldSeen) : [];
    const blocked = (scope.committed || scope.latest ? bounds?.partitions ?? [] : [])
        .filter(({ partition }) => !scope.partition || scope.partition.split(',').includes(String(partition)))
        .filter(({ stable, highWatermark }) => stable < highWatermark);
    return html`
        ${terms.map(({ text, meaning, absence, fieldSeen }) => html`
            <${Notice} tone="wait"><code>${text}</code> ${meaning} ${!fieldSeen && absence}<//>`)}
        ${blocked.length > 0 && html`
            <${Notice} tone="wait">
                An <a href="#/transactions">open transaction</a> hides the newest records of ${plural(blocked.length, 'partition')}.
            <//>`}`;
}

/**
 * Says why the list has no rows, and what would fill it.
 * @param {{feed: Feed, view: View, onNew?: () => void}} props
 */
export function NoRows({ feed, view, onNew }) {
    const action = (/** @type {string} */ label, /** @type {import('../ui/router.js').Query} */ changes) => html`<${Button} onClick=${() => setQuery(changes)}>${label}<//>`;
    if (feed.error) return (view.since || view.isPast) && html`<div>${action('Show the newest records', NOWHERE)}</div>`;
    if (!feed.bottom || feed.lacksLateRows) return html`<p class="pending">Waiting for the records…</p>`;
    if (feed.left > 0 || feed.missing.length > 0) return html`<${Empty} title="Nothing found so far">A part of the topic has not been read.<//>`;
    if (view.scope.q) {
        return html`
            <${Empty} title="No record matches" action=${action('Clear the search', { q: null })}>
                ${feed.terms.map(({ text, meaning, absence, fieldSeen }) => html`
                    <span class="records-terms"><code>${text}</code> ${meaning} ${!fieldSeen && absence}</span>`)}
                A search has words, <code>key:42</code>, <code>header.trace:4bf9</code>, <code>status=failed</code>, <code>${'total>10'}</code> or <code>-word</code>. All must match.
            <//>`;
    }
    if (view.range) return html`<${Empty} title="No records in this time range" action=${action('Show the newest records', { ...NOWHERE, order: null })} />`;
    if (view.isPast) return html`<${Empty} title=${`No records ${view.isOldest ? 'from here on' : 'up to here'}`} action=${action('Show the newest records', { ...NOWHERE, order: null })} />`;
    if (view.since) return html`<${Empty} title="No records since then" action=${action('Show earlier records', { since: null })}>What arrives from now on appears here.<//>`;
    return html`
        <${Empty} title=${view.scope.latest ? 'No keys with a value' : view.scope.committed ? 'No committed records' : 'No records yet'}
            action=${onNew && html`<${Button} write onClick=${onNew}>Send a record<//>`}>${view.isLive && 'Records appear here as they arrive.'}<//>`;
}
