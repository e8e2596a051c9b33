import { Trace } from '../trace/trace.js';
import {
    Button, Facts, formatBytes, formatCount, formatIso, html, InlineError, may, Notice, Pending, plural, route, Tabs, useCommands, useKept, useLayoutEffect, usePoll,
    useRef, useState,
} from '../ui/index.js';
import { Why } from '../why/why.js';
import { formatsOf } from './formats.js';
import { Dump, PartText, PartTools } from './payload.js';
import { isJson, line } from './text.js';
import { addressOf, NOWHERE, placeOf, recordsPath } from './view.js';

/** @typedef {import('./record.js').RecordDetail} RecordDetail */
/** @typedef {import('./payload.js').Part} Part */

const SHOWN_HEADERS = 50, SHORT_TEXT = 400;

/**
 * One record, or the reason why its offset has none.
 * @param {{topic: string, place: {partition: string, offset: string}, record: ReturnType<typeof useRecord>, isListed: boolean,
 *     maySend: boolean, onResend: () => void, onClose: () => void}} props
 */
export function Pane({ topic, place, record: poll, isListed, maySend, onResend, onClose }) {
    const pane = useRef(/** @type {HTMLElement | null} */ (null));
    const [tab, setTab] = useKept('record tab', 'value');
    const record = poll.data, name = placeOf(place), path = recordsPath(topic, place);
    useCommands([{ key: 'Escape', label: 'Close the record', run: onClose }]);
    useLayoutEffect(() => {
        // On a narrow screen the pane covers the list.
        if (pane.current && getComputedStyle(pane.current).position === 'absolute') pane.current.focus({ preventScroll: true });
    }, []);
    const group = route.query.get('group'), isWhyFirst = !record || !!record.state || group !== null;
    const content = record && html`<${Content} key=${path} record=${record} path=${path} tab=${tab} onTab=${setTab} />`;
    const why = (record || (poll.error && poll.error.status !== 400 && poll.error.status !== 403))
        && html`<${Why} key=${name} topic=${topic} partition=${place.partition} offset=${place.offset} group=${group} />`;
    return html`
        <aside ref=${pane} class="records-pane" aria-label="Record" tabindex="-1">
            <div class="toolbar">
                <h2 class="grow">Record <span class="mono">${line(name, 40)}</span></h2>
                ${record && !record.marker && !record.problem && may('writeRecords') && html`
                    <${Button} write title="Key: r" onClick=${onResend}>${maySend ? 'Send again…' : 'Send to another topic…'}<//>`}
                <${Button} kind="plain" aria-label="Close the record" title="Key: Escape" onClick=${onClose}>✕<//>
            </div>
            ${record && html`
                <p class="quiet">
                    ${record.timestamp === -1 ? 'No timestamp' : formatIso(record.timestamp).replace('T', ' ')}
                    ${!isListed && html` · <a href=${addressOf(topic, place, { ...NOWHERE, q: null, latest: null, committed: null, order: 'newest', partition: place.partition, from: place.offset })}>Show in the list</a>`}
                </p>`}
            ${poll.error?.status === 404 ? html`<${Notice}>${poll.error.message}<//>` : html`<${Pending} poll=${poll} what="the record" />`}
            ${isWhyFirst ? [why, content] : [content, why]}
        </aside>`;
}

/**
 * A record never changes, so it is read once. A failure is tried again, because the offset may not be written yet.
 * @param {string} topic
 * @param {{partition: number | string, offset: number | string} | null} place
 * @returns {{data: RecordDetail | undefined, error: import('../ui/api.js').ApiError | undefined}}
 */
export const useRecord = (topic, place) => usePoll(place && recordsPath(topic, place), formatsOf(topic), { every: 0 });

/** @param {{record: RecordDetail, path: string, tab: string, onTab: (tab: string) => void}} props */
function Content({ record, path, tab, onTab }) {
    const [isIndented, setIndented] = useState(true);
    if (record.marker || record.problem) return html`<${InlineError} error=${record.problem && new Error(record.problem)} /><${Batch} record=${record} />`;
    const formats = formatsOf(record.topic);
    const key = { payload: record.key, path: `${path}/key`, formats }, value = { payload: record.value, path: `${path}/value`, formats };
    const tabs = [
        { id: 'value', label: 'Value' }, { id: 'headers', label: `Headers ${formatCount(record.headerCount)}` }, { id: 'raw', label: 'Raw' },
        { id: 'batch', label: 'Batch' }, { id: 'trace', label: 'Trace' },
    ];
    return html`
        <div class="records-part">
            <${PartTools} part=${key} what="key" title="Key" />
            <${PartText} part=${key} absent="no key" label="Key" step=${SHORT_TEXT} />
        </div>
        <${Tabs} label="Parts of the record" tabs=${tabs} value=${tab} onChange=${onTab} />
        <div class="records-part" role="tabpanel" key=${tab}>
            ${tab === 'value' && html`
                ${record.value && html`
                    <${PartTools} part=${value} what="value">
                        ${isJson(record.value) && html`<${Button} pressed=${isIndented} onClick=${() => setIndented(!isIndented)}>Indent<//>`}
                    <//>`}
                <${PartText} part=${value} absent="no value (tombstone)" label="Value" isIndented=${isIndented} />`}
            ${tab === 'headers' && html`<${Headers} record=${record} path=${path} />`}
            ${tab === 'raw' && html`
                <${PartTools} part=${value} what="value" title="Value" /><${Dump} part=${value} />
                <p>Key</p><${Dump} part=${key} />`}
            ${tab === 'batch' && html`<${Batch} record=${record} />`}
            ${tab === 'trace' && html`<${Trace} record=${path} />`}
        </div>`;
}

/** @param {{record: RecordDetail, path: string}} props */
function Headers({ record: { headers, headerCount }, path }) {
    const [count, setCount] = useState(SHOWN_HEADERS);
    return html`
        ${headerCount === 0 && html`<p class="quiet">The record has no headers.</p>`}
        ${headers.slice(0, count).map(([name, payload], index) => {
            const part = { payload, path: `${path}/headers/${index}` };
            return html`
                <${PartTools} part=${part} what=${`header ${index + 1}`} title=${html`<bdi class="mono">${line(name, SHORT_TEXT)}</bdi>`} />
                <${PartText} part=${part} absent="null" label=${`Header ${index + 1}`} step=${SHORT_TEXT} />`;
        })}
        ${count < headers.length ? html`<${Button} onClick=${() => setCount(2 * count)}>Show more headers<//>`
        : headerCount > headers.length && html`<small>An export has the other ${plural(headerCount - headers.length, 'header')}.</small>`}`;
}

/** @param {{record: RecordDetail}} props */
const Batch = ({ record: { batch, timestamp, timestampType } }) => html`
    <${Facts} items=${[
        ['Timestamp', `${timestamp} (${timestampType})`],
        ['Batch', `${plural(batch.records, 'record')} from offset ${batch.firstOffset}, ${formatBytes(batch.bytes)}`],
        ['Compression', batch.compression],
        ['Leader epoch', batch.leaderEpoch],
        ['Producer', batch.producerId === null ? 'not idempotent' : `id ${batch.producerId}, epoch ${batch.producerEpoch}${batch.transactional ? ', transactional' : ''}`],
    ]} />`;
