import { formatBytes, formatCount, formatDate, formatOffset, formatTime, formatWhen, html, plural, Status } from '../ui/index.js';
import { STATES } from './bar.js';
import { isGap } from './feed.js';
import { line, note, preview, previewWidth } from './text.js';
import { isTime, placeOf } from './view.js';

/** @typedef {import('./feed.js').Item} Item */
/** @typedef {import('./feed.js').Entry} Entry */
/** @typedef {import('../ui/html.js').Children} Children */

const KEY_LENGTH = 80;

/**
 * The columns of the list. Dates and offsets from UTC appear in the rows once they differ from today's.
 * @param {import('./view.js').View} view
 * @param {Entry[]} sample The first and last rows, and those in view.
 * @param {Map<Entry, Entry[]>} splitKeys
 * @returns {import('../ui/table.js').Column<Item>[]}
 */
export function columnsOf(view, sample, splitKeys) {
    const now = Date.now(), today = formatDate(now), offsetNow = formatOffset(now);
    const times = sample.map(row => row.timestamp).filter(isTime);
    const hasDate = times.some(time => formatDate(time) !== today), hasOffset = times.some(time => formatOffset(time) !== offsetNow);
    const hasYear = times.some(time => formatDate(time).slice(0, 4) !== today.slice(0, 4));
    const dateWidth = hasYear ? 'var(--records-date)' : 'var(--records-date) - var(--records-spared-year)';
    const longest = sample.reduce((length, row) => Math.max(length, placeOf(row).length), 6);
    const longestKey = sample.reduce((length, row) => Math.max(length, previewWidth(row.key, KEY_LENGTH)), 8);
    /** @type {(cell: (row: Entry) => Children) => (item: Item) => Children} */
    const ofRecord = cell => item => isGap(item) ? null : cell(item);
    const gapWords = view.isSearch || view.maxTime !== undefined ? 'not searched' : 'left out';
    /** The width of so many characters. @param {number} count */
    const characters = count => `${Math.ceil(count * 7.3) + 16}px`;
    return [
        {
            title: hasOffset ? 'Time' : `Time ${offsetNow}`, mono: true,
            width: `calc(${characters(12 + (hasOffset ? 6 : 0))} + ${hasDate ? dateWidth : '0px'})`,
            cell: item => isGap(item) ? `${plural(item.left, 'record')} ${gapWords}. Open this row to read them.`
                : !isTime(item.timestamp) ? note(item.timestamp === -1 ? 'no time' : String(item.timestamp))
                : [hasDate ? datedTime(item.timestamp, hasYear) : formatTime(item.timestamp), hasOffset && html`<span class="quiet">${formatOffset(item.timestamp)}</span>`],
        },
        { title: 'Offset', width: characters(longest), mono: true, number: true, optional: true, cell: ofRecord(row => html`<span class="quiet">${row.partition}@</span>${row.offset}`) },
        {
            title: 'Key', width: `min(${characters(longestKey)} + var(--records-key-padding), 38%)`, mono: true,
            cell: ofRecord(row => row.marker || row.problem ? null : preview(row.key, 'no key', KEY_LENGTH)),
        },
        ...view.columns.map((title, index) => ({ title, mono: true, cell: ofRecord(row => fieldOf(row.fields?.[index])) })),
        {
            title: 'Value', width: view.columns.length > 0 ? '2fr' : '1fr', mono: true,
            cell: ofRecord(row => [otherPartitionsOf(row, splitKeys.get(row)), valueOf(row)]),
        },
        { title: 'Headers', width: '66px', number: true, optional: true, cell: ofRecord(row => row.headerCount > 0 && html`<span class="quiet">${formatCount(row.headerCount)}</span>`) },
        { title: 'Size', width: '64px', number: true, optional: true, cell: ofRecord(row => row.value && html`<span class="quiet">${formatBytes(row.value.size)}</span>`) },
    ];
}

/**
 * A phone makes room for the date. It leaves out the milliseconds, and the year if all rows are of this one.
 * @param {number} time
 * @param {boolean} needsYear
 */
function datedTime(time, needsYear) {
    const date = formatDate(time), clock = formatTime(time);
    return html`
        <span class="records-date"><span class=${needsYear ? undefined : 'records-spare'}>${date.slice(0, 5)}</span>${date.slice(5)} </span>
        ${clock.slice(0, 8)}<span class="records-spare">${clock.slice(8)}</span>`;
}

/** @param {string | null | undefined} text */
const fieldOf = text => text === '' ? note('empty') : text && line(text, 120);

/**
 * @param {Entry} row
 * @param {Entry[] | undefined} rowsOfKey
 */
const otherPartitionsOf = (row, rowsOfKey) => rowsOfKey && html`
    <${Status} tone="wait">key also in partition ${rowsOfKey.filter(each => each !== row).map(each => each.partition).join(', ')}<//>`;

/** @param {Entry} row */
function valueOf(row) {
    if (row.problem) return html`<${Status} tone="bad">unreadable: ${row.problem}<//>`;
    if (row.marker) return html`<${Status} tone="quiet">${row.marker === 'other' ? 'control record' : `${row.marker} marker`}<//>`;
    const words = row.state && (row.dueAt ? `due at ${formatWhen(row.dueAt)}` : STATES[row.state]);
    return [words && html`<${Status} tone=${row.state === 'aborted' ? 'bad' : 'wait'}>${words}<//>`, preview(row.value, 'no value (tombstone)')];
}
