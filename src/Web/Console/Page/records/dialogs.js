import {
    ActionDialog, apiUrl, Button, Code, curlLine, Dialog, Field, FileField, formatCount, formatDateTime, formatIso, formatOffset, go, html,
    InlineError, Notice, parseAnyTime, parseTime, plural, setQuery, setSetting, useMemo, usePoll, useState, zone,
} from '../ui/index.js';
import { chooseFormats, FORMATS, formatsOf } from './formats.js';
import { PartitionerField } from './partitioner.js';
import { isJson, line } from './text.js';
import { addressOf, limitOf, MOST_COLUMNS, NOWHERE, recordsPath, splitColumns } from './view.js';

/** @typedef {import('./view.js').View} View */
/** @typedef {import('./record.js').Row} Row */
/** @import { Bounds, SendReply } from './json.js' */

const MOST_SUGGESTIONS = 60, DEEPEST_SUGGESTION = 3;

/**
 * A dialog that changes the view.
 * @param {{title: string, verb: string, onSubmit: (() => void) | false, onClose: () => void, children: import('../ui/html.js').Children}} props
 */
const ViewDialog = ({ title, verb, onSubmit, onClose, children }) => html`
    <${Dialog} title=${title} kind="small" onClose=${onClose}>
        <form class="stack" onSubmit=${(/** @type {Event} */ event) => (event.preventDefault(), onSubmit && (onClose(), onSubmit()))}>
            ${children}
            <div class="dialog-buttons"><${Button} onClick=${onClose}>Cancel<//><${Button} type="submit" kind="primary" disabled=${!onSubmit}>${verb}<//></div>
        </form>
    <//>`;

/** @param {{view: View, onClose: () => void}} props */
export function GoToDialog({ view, onClose }) {
    const shown = view.time ?? view.range?.[0];
    const [initial] = useState(shown ?? Date.now());
    const [text, setText] = useState(formatDateTime(initial).slice(0, shown === undefined ? 19 : 23));
    const [endText, setEndText] = useState(view.range ? formatIso(view.range[1]) : '');
    const [picked, setPicked] = useState(initial);
    const [order, setOrder] = useState(view.order);
    const times = parseAnyTime(text), time = times.find(candidate => formatOffset(candidate) === formatOffset(picked)) ?? times[0];
    const [, partition, offset] = /^(\d+)[@/](\d+)$/.exec(text.trim()) ?? (times.length === 0 && /^(\d+):(\d+)$/.exec(text.trim()) || []);
    const isSkipped = times.length === 0 && parseTime(`${text}Z`).length > 0;
    // Of an hour that the clocks repeat, the range includes both.
    const end = parseAnyTime(endText, time).at(-1);
    const isRange = !offset && endText.trim() !== '';
    const range = time !== undefined && end !== undefined ? [Math.min(time, end), Math.max(time, end)].map(ms => formatIso(ms)) : undefined;
    const findTarget = () => {
        if (offset) return addressOf(view.topic, { partition, offset }, { ...NOWHERE, order, partition, from: offset });
        if (isRange) return range && addressOf(view.topic, null, { ...NOWHERE, order: 'oldest', minTime: range[0], maxTime: range[1] });
        return time !== undefined && addressOf(view.topic, null, { ...NOWHERE, order: order === 'oldest' && order, at: formatIso(time) });
    };
    const target = findTarget();
    const submit = !!target && (() => go(target));
    const rangeHint = range ? `Records from ${range.join(' to ').replaceAll('T', ' ')}, oldest first.` : 'A range needs two times.';
    return html`
        <${ViewDialog} title="Go to a time or an offset" verb="Go" onSubmit=${submit} onClose=${onClose}>
            <${Field} mono label=${`Time in ${zone()}`} value=${text} onChange=${setText} onFocus=${(/** @type {{currentTarget: HTMLInputElement}} */ event) => event.currentTarget.select()}
                hint="2026-10-25 14:30, 14:30 for today, -2h, or milliseconds since 1970. For an offset, write 0@16069." />
            ${times.length > 1 ? html`
                <div class="stack records-hours" role="radiogroup" aria-label="Hour">
                    <p>The clocks go back in this night, so they show this time twice.</p>
                    ${times.map((candidate, index) => html`
                        <label>
                            <input type="radio" name="hour" checked=${candidate === time} onChange=${() => setPicked(candidate)} />
                            ${index === 0 ? ' First' : ' Second'}: ${formatDateTime(candidate).slice(11, 19)} ${formatOffset(candidate)}
                        </label>`)}
                </div>`
            : html`
                <${Notice} tone=${submit ? 'quiet' : 'wait'}>
                    ${offset ? `Offset ${offset} of partition ${partition}` : time !== undefined ? formatIso(time).replace('T', ' ')
                    : isSkipped ? `The clocks in ${zone()} skip this time. Choose an earlier or later one.` : 'This is not a time yet.'}
                <//>`}
            <${Field} mono label="Second time" placeholder="optional, for a range" value=${endText} onChange=${setEndText} hint=${isRange && rangeHint} />
            ${!isRange && html`
                <${Field} label="Show" value=${order} onChange=${setOrder}
                    options=${[{ value: 'newest', label: 'Records up to there, newest first' }, { value: 'oldest', label: 'Records from there on, oldest first' }]} />`}
        <//>`;
}

/**
 * The paths of the headers and JSON fields in some rows. Only names are taken from the parsed values.
 * @param {Row[]} rows
 */
function suggestColumns(rows) {
    const names = /** @type {Set<string>} */ (new Set());
    const add = (/** @type {string} */ name) => names.size < MOST_SUGGESTIONS && name.length <= 100 && !name.includes(',') && names.add(name);
    /** @type {(value: unknown, path: string[]) => void} */
    const walk = (value, path) => {
        if (value === null || typeof value !== 'object' || Array.isArray(value) || path.length === DEEPEST_SUGGESTION) return void (path.length > 0 && add(path.join('.')));
        for (const [name, child] of Object.entries(value)) if (/^[^.\s]+$/.test(name)) walk(child, [...path, name]);
    };
    for (const { value, headers } of rows) {
        for (const [name] of headers) add(`header.${name}`);
        if (!value || !isJson(value)) continue;
        try {
            walk(JSON.parse(value.brief ?? value.text), []);
        } catch {
            // The value is cut. Its first field is still known.
            add(/^\s*\{\s*"(\w+)"/.exec(value.text)?.[1] ?? '');
        }
    }
    return [...names].filter(Boolean);
}

/** @param {{view: View, rows: Row[], onClose: () => void}} props */
export function ColumnsDialog({ view, rows, onClose }) {
    const [text, setText] = useState(view.columns.join(', '));
    const suggestions = useMemo(() => suggestColumns(rows), []);
    const columns = splitColumns(text);
    const submit = () => {
        setSetting(`columns.${view.topic}`, columns.join(','));
        setQuery({ columns: columns.join(',') });
    };
    const toggle = (/** @type {string} */ name) => setText((columns.includes(name) ? columns.filter(other => other !== name) : [...columns, name]).join(', '));
    return html`
        <${ViewDialog} title="Columns" verb="Show" onSubmit=${submit} onClose=${onClose}>
            <${Field} mono label="Fields and headers" value=${text} onChange=${setText} hint=${`Up to ${MOST_COLUMNS}, such as status, customer.id, items.0.sku, key.id, header.trace`} />
            ${suggestions.length > 0 && html`
                <div class="toolbar records-small" role="group" aria-label="Found in the list">
                    ${suggestions.map(name => html`<${Button} pressed=${columns.includes(name)} onClick=${() => toggle(name)}>${line(name, 40)}<//>`)}
                </div>`}
        <//>`;
}

/** @param {{topic: string, onClose: () => void}} props */
export function FormatsDialog({ topic, onClose }) {
    const [keyFormat, setKeyFormat] = useState(formatsOf(topic).keyFormat);
    const [valueFormat, setValueFormat] = useState(formatsOf(topic).valueFormat);
    const options = [{ value: '', label: 'Automatic' }, ...FORMATS];
    const submit = () => chooseFormats(topic, { keyFormat, valueFormat });
    return html`
        <${ViewDialog} title="Decode keys and values" verb="Show" onSubmit=${submit} onClose=${onClose}>
            <${Field} label="Keys" value=${keyFormat} onChange=${setKeyFormat} options=${options} />
            <${Field} label="Values" value=${valueFormat} onChange=${setValueFormat} options=${options} />
            <small>The list, the search and the export use this choice. The numbers are those of Kafka's Java serializers.</small>
        <//>`;
}

/** @param {{view: View, onClose: () => void}} props */
export function ExportDialog({ view, onClose }) {
    const { topic, scope, begin, isPast, isOldest, since, time, range } = view;
    const [format, setFormat] = useState('ndjson');
    const [hasColumns, setHasColumns] = useState(true);
    // An import needs the oldest record first, so the export ends where a backward list begins. A time selects records instead.
    const hasEnd = isPast && !isOldest && view.maxTime === undefined;
    /** @type {ReturnType<typeof usePoll<import('./json.js').RecordPage>>} */
    const top = usePoll(hasEnd ? recordsPath(topic) : null, { ...begin, partition: scope.partition, limit: 1, maxMs: 1 }, { every: 0, quiet: true });
    const problem = top.error?.message ?? top.data?.missing[0]?.message;
    const isReady = !hasEnd || (!!top.data && !problem);
    const start = isPast && isOldest ? begin : { after: since, until: top.data?.before, ...limitOf(view) };
    const offersColumns = format === 'csv' && scope.fields !== '';
    const fieldColumns = offersColumns && hasColumns;
    // A broker without the zone database knows only offsets.
    const trial = usePoll(recordsPath(topic), { limit: 1, maxMs: 1, zone: zone() }, { every: 0, quiet: true });
    const exportZone = trial.error?.code === 'UNKNOWN_TIME_ZONE' ? formatOffset(time ?? Date.now()) : zone();
    const query = { ...scope, fields: fieldColumns && scope.fields, fieldColumns, decoded: format === 'csv', ...start, format, zone: exportZone };
    // A browser does not show the warning in a download's header. A page of the same offsets has it too.
    const offsets = { from: 'oldest', ...start, partition: scope.partition, committed: true, limit: 1, maxMs: 1 };
    /** @type {ReturnType<typeof usePoll<import('./json.js').RecordPage>>} */
    const first = usePoll(isReady && (scope.committed || scope.latest) ? recordsPath(topic) : null, offsets, { quiet: true });
    const which = [
        scope.latest ? 'the latest value of each key' : scope.committed ? 'all committed records' : 'all records',
        scope.partition && `of partition ${scope.partition}`,
        scope.q && 'that match the filter',
        range && `from ${range.map(ms => formatIso(ms).replace('T', ' ')).join(' to ')}`,
        since && 'since “From now on”',
        isPast && `${isOldest ? 'from' : 'up to'} ${time === undefined ? 'the start of the list' : formatIso(time).replace('T', ' ')}`,
    ];
    return html`
        <${Dialog} title="Export records" onClose=${onClose}>
            <div class="stack">
                <${Field} label="Format" value=${format} onChange=${setFormat}
                    options=${[{ value: 'ndjson', label: 'JSON lines, with exact bytes' }, { value: 'csv', label: 'CSV, for spreadsheets' }]} />
                ${offersColumns && html`<${Field} label="Append the chosen columns" value=${hasColumns} onChange=${setHasColumns} />`}
                <${InlineError} error=${problem && new Error(problem)} />
                <${Notice}>The file has ${which.filter(Boolean).join(' ')}, oldest first. Times are in ${exportZone}.<//>
                ${first.data?.warnings?.map(warning => html`<${Notice} tone="wait">${warning}<//>`)}
                ${isReady && html`
                    <div class="commands"><small>The same from a shell</small><${Code} label="curl" text=${curlLine({ path: recordsPath(topic), query })} /></div>`}
                <div class="dialog-buttons">
                    <${Button} onClick=${onClose}>Close<//>
                    ${isReady && html`<a class="button records-primary" href=${apiUrl(recordsPath(topic), query)} download>Download</a>`}
                </div>
            </div>
        <//>`;
}

const IMPORT_FORMATS = [
    { value: '', label: 'Automatic' }, { value: 'json', label: 'JSON' }, { value: 'csv', label: 'CSV' },
    { value: 'lines', label: 'Lines of text' }, { value: 'whole', label: 'Whole: all bytes are one value' },
];
const IMPORT_ITEMS = [
    { value: '', label: 'Automatic' }, { value: 'events', label: 'Events: each object or row is a value' },
    { value: 'records', label: 'Records with key, value and headers' },
];

/** The sum of the ends of all partitions, if all are known. @param {Bounds | undefined} bounds */
const endOf = bounds => bounds?.missing.length === 0 ? bounds.partitions.reduce((sum, { end }) => sum + end, 0) : undefined;

/**
 * The growth of the topic since the import began. It includes the records of other producers.
 * @param {{bounds?: Bounds, count: number}} props
 */
function ImportProgress({ bounds, count }) {
    const end = endOf(bounds);
    const [start] = useState(end);
    if (start === undefined || end === undefined) return html`<progress aria-label="Import" />`;
    const growth = Math.max(0, end - start);
    return html`
        <div class="toolbar" aria-live="off">
            <progress aria-label="Import" max=${count} value=${growth} />
            <span>The topic has grown by ${plural(growth, 'record')}. The import has ${formatCount(count)}.</span>
        </div>`;
}

/** @param {{topic: string, bounds?: Bounds, onClose: () => void, onDone: (sent: SendReply) => void}} props */
export function ImportDialog({ topic, bounds, onClose, onDone }) {
    const [file, setFile] = useState(/** @type {File | undefined} */ (undefined));
    const [keepsPartitions, setKeepsPartitions] = useState(true);
    const [partitioner, setPartitioner] = useState('');
    const [keepsTimes, setKeepsTimes] = useState(true);
    const [format, setFormat] = useState('');
    const [items, setItems] = useState('');
    const [keyField, setKeyField] = useState('');
    const [keySeparator, setKeySeparator] = useState('');
    const [valueSubject, setValueSubject] = useState('');
    const [keySubject, setKeySubject] = useState('');
    const [columns, setColumns] = useState('');
    const [rename, setRename] = useState('');
    const [valueFormat, setValueFormat] = useState('');
    const [keyFormat, setKeyFormat] = useState('');
    const [valueMessage, setValueMessage] = useState('');
    const [keyMessage, setKeyMessage] = useState('');
    const [matchesStored, setMatchesStored] = useState(true);
    const [allow, setAllow] = useState('');
    const encodings = [{ value: '', label: 'Automatic' }, ...FORMATS];
    const query = {
        file: file?.name, format, as: items, keyField, keySeparator, columns, rename,
        valueFormat, valueSubject, valueMessage, keyFormat, keySubject, keyMessage,
        keepPartitions: !keepsPartitions && 'false', keepTimestamps: !keepsTimes && 'false', partitioner, allow,
        matchStored: !matchesStored && 'false',
    };
    return html`
        <${ActionDialog} title="Import records" verb="Import" request=${file ? { method: 'POST', path: recordsPath(topic), query, body: file } : null} onClose=${onClose} onDone=${onDone}
            progress=${(/** @type {SendReply} */ plan) => html`<${ImportProgress} bounds=${bounds} count=${plan.count} />`}>
            <${FileField} label="File: JSON events, CSV, lines of key and value, or an export" onChange=${setFile} />
            <${Field} mono label="Key field" hint="For events and CSV, such as customer.id"
                name="keyField" value=${keyField} onChange=${setKeyField} />
            <details>
                <summary>Format and schemas</summary>
                <div class="stack">
                    <${Field} label="Format" name="format" value=${format} onChange=${setFormat} options=${IMPORT_FORMATS} />
                    <${Field} label="Read as" name="as" value=${items} onChange=${setItems} options=${IMPORT_ITEMS} />
                    <${Field} mono label="Key separator" name="keySeparator" value=${keySeparator} onChange=${setKeySeparator} />
                    <${Field} mono label="Columns" hint="For CSV without a row of names, such as id,name,price"
                        name="columns" value=${columns} onChange=${setColumns} />
                    <${Field} mono label="Rename" hint="Such as Total=price. Note= drops a column."
                        name="rename" value=${rename} onChange=${setRename} />
                    <div class="records-draft">
                        <${Field} label="Value format"
                            name="valueFormat" value=${valueFormat} onChange=${setValueFormat} options=${encodings} />
                        <${Field} mono label="Value subject" placeholder=${`${topic}-value`}
                            name="valueSubject" value=${valueSubject} onChange=${setValueSubject} />
                        <${Field} mono label="Value message" placeholder="for Protobuf"
                            name="valueMessage" value=${valueMessage} onChange=${setValueMessage} />
                    </div>
                    <div class="records-draft">
                        <${Field} label="Key format" name="keyFormat" value=${keyFormat} onChange=${setKeyFormat} options=${encodings} />
                        <${Field} mono label="Key subject" placeholder=${`${topic}-key`}
                            name="keySubject" value=${keySubject} onChange=${setKeySubject} />
                        <${Field} mono label="Key message" placeholder="for Protobuf"
                            name="keyMessage" value=${keyMessage} onChange=${setKeyMessage} />
                    </div>
                    <${Field} label="Encode like the stored records" name="matchStored" value=${matchesStored} onChange=${setMatchesStored} />
                </div>
            </details>
            <${PartitionerField} inline name="partitioner" value=${partitioner} onChange=${setPartitioner} />
            <${Field} label="Keep the partitions" name="keepPartitions" value=${keepsPartitions} onChange=${setKeepsPartitions} />
            <${Field} label="Keep the times" hint="Retention counts from a record's time."
                name="keepTimestamps" value=${keepsTimes} onChange=${setKeepsTimes} />
            <${Field} label="Allow findings" hint="A refusal names its finding, such as altered-data."
                name="allow" value=${allow} onChange=${setAllow} />
        <//>`;
}
