import {
    ActionDialog, Button, Dialog, Field, formatBytes, html, InlineError, parseTime, path, Pending, usePoll, useState,
} from '../ui/index.js';
import { FORMATS, formatsOf } from './formats.js';
import { useRecord } from './pane.js';
import { PartitionerField } from './partitioner.js';
import { indent, isScalar, spaced } from './text.js';
import { placeOf, recordsPath } from './view.js';

/** @typedef {import('./record.js').Payload} Payload */
/** @typedef {import('./record.js').RecordDetail} RecordDetail */
/** @typedef {import('./json.js').SendReply} Sent */
/**
 * @typedef {object} Draft
 * @property {string} form
 * @property {string} text
 * @property {string} [subject]
 * @property {string} [schemaId]
 * @property {string} [message] The Protobuf message.
 * @property {string} [window] The window of the original key.
 * @property {string} [suffix] That window as hex digits.
 * @property {boolean} [isChanged]
 * @property {number} [size] That of an original that is too long to edit.
 */

const MOST_EDITED_HEADERS = 50;
const NULL_FORM = { value: 'null', label: 'Null' };

/** Whether the broker encodes the text of a form. Headers have only the other forms. @param {string} form */
const isEncoded = form => !['text', 'hex', 'null'].includes(form);

/** @param {string} form */
const usesSchema = form => ['schema', 'avro-json', 'unprefixed'].includes(form);

/**
 * @param {Payload} payload
 * @param {string} chosen The format that it was read with.
 */
function formOf(payload, chosen) {
    if (['avro', 'protobuf', 'json-schema'].includes(payload.format)) {
        if (!payload.schemaId) return 'unprefixed';
        return chosen === 'avro-json' ? chosen : 'schema';
    }
    return isScalar(payload) || ['hex', 'connect'].includes(payload.format) ? payload.format : 'text';
}

/**
 * @param {Payload | null} payload
 * @returns {Draft}
 */
function draftOf(payload, chosen = '') {
    if (!payload) return { form: 'null', text: '' };
    const form = formOf(payload, chosen), { message, window, suffix } = payload;
    const draft = { form, schemaId: usesSchema(form) ? payload.schemaId : undefined, message, window, suffix };
    if (payload.cut) return { ...draft, text: '', size: payload.size };
    if (usesSchema(form)) return { ...draft, text: payload.brief ?? payload.text };
    return { ...draft, text: form === 'hex' ? spaced(payload.text) : payload.text };
}

/**
 * @param {import('./json.js').PartTemplate | null | undefined} template
 * @returns {Draft | undefined}
 */
function draftOfTemplate(template) {
    if (!template) return undefined;
    const { format, text, subject, schemaId, message } = template;
    return { form: format, text, subject: subject ?? undefined, schemaId: String(schemaId), message: message ?? undefined };
}

/** @param {string} digits */
const base64Of = digits => btoa(digits.replace(/../g, pair => String.fromCharCode(parseInt(pair, 16))));

/**
 * @param {Draft} draft
 * @param {string} what
 * @returns {import('./record.js').Bytes}
 */
function bytesOf({ form, text }, what) {
    if (form !== 'hex') return form === 'null' ? null : text;
    const digits = text.replace(/\s/g, '');
    if (digits.length % 2 !== 0 || /[^\da-f]/i.test(digits)) throw new Error(`The ${what} needs two hex digits for each byte, such as 00 ff.`);
    return { base64: base64Of(digits) };
}

/**
 * @param {'key' | 'value'} name
 * @param {Draft} draft
 */
const membersOf = (name, draft) => ({
    [name]: bytesOf(draft, name),
    ...isEncoded(draft.form) && { [`${name}Format`]: draft.form },
    ...draft.window && draft.suffix && { [`${name}Suffix`]: base64Of(draft.suffix) },
    ...usesSchema(draft.form) && draft.message && { [`${name}Message`]: draft.message },
    ...usesSchema(draft.form) && (draft.subject ? { [`${name}Subject`]: draft.subject } : { [`${name}SchemaId`]: draft.schemaId }),
});

/** A time in the page's zone. The broker reads the other forms, such as `-2h`. @param {string} text */
function timestampOf(text) {
    const times = parseTime(text);
    if (times.length > 1) throw new Error('The clocks show this time twice. Add the offset, as in 02:30+02:00.');
    return times[0] ?? (/^\d{1,15}$/.test(text) ? Number(text) : text || undefined);
}

/**
 * Reads a record, and then offers to send it again.
 * @param {{topic: string, place: {partition: number | string, offset: number | string}, onClose: () => void, onDone: (sent: Sent) => void}} props
 */
export function ResendDialog({ place, ...rest }) {
    const poll = useRecord(rest.topic, place);
    return poll.data ? html`<${SendDialog} original=${poll.data} ...${rest} />`
        : html`<${Dialog} title=${`Send ${placeOf(place)} again`} onClose=${rest.onClose}><${Pending} poll=${poll} what="the record" /><//>`;
}

/**
 * The form for a record. With an original, the request names only what was changed, and the broker copies the rest exactly.
 * @param {{topic: string, original?: RecordDetail, like?: import('./record.js').Row, onClose: () => void, onDone: (sent: Sent) => void}} props `like` suggests the formats.
 */
export function SendDialog({ topic, original, like, onClose, onDone }) {
    /** @type {(name: 'key' | 'value', form: string) => Draft} */
    const initial = (name, form) => {
        const draft = draftOf((original ?? like)?.[name] ?? null, formatsOf(topic)[`${name}Format`]);
        if (original) return draft;
        return isEncoded(draft.form) ? { form: draft.form, text: '', schemaId: draft.schemaId, message: draft.message } : { form, text: '' };
    };
    const [ownKey, setKey] = useState(() => initial('key', 'null'));
    const [ownValue, setValue] = useState(() => initial('value', 'text'));
    /** @type {{data?: import('./json.js').RecordTemplate}} */
    const { data: template } = usePoll(original ? null : path`topics/${topic}/template`, {}, { every: 0, quiet: true });
    // A template that arrives late must not replace what the user has typed.
    const key = ownKey.isChanged ? ownKey : draftOfTemplate(template?.key) ?? ownKey;
    const value = ownValue.isChanged ? ownValue : draftOfTemplate(template?.value) ?? ownValue;
    const [firstHeaders] = useState(() => (original?.headers ?? []).map(([name, payload]) => ({ name, value: draftOf(payload) })));
    const [headers, setHeaders] = useState(firstHeaders);
    const [target, setTarget] = useState(topic);
    const [partition, setPartition] = useState('');
    const [partitioner, setPartitioner] = useState('');
    const [time, setTime] = useState('');
    const areHeadersFixed = !!original && (original.headerCount > Math.min(firstHeaders.length, MOST_EDITED_HEADERS) || firstHeaders.some(header => header.value.size));

    let body, error;
    try {
        if (!/^\d{0,9}$/.test(partition.trim())) throw new Error('The partition is a number. Leave it empty for the default.');
        body = {
            ...(original ? key.isChanged : key.form !== 'null') && membersOf('key', key),
            ...(!original || value.isChanged) && membersOf('value', value),
            ...headers !== firstHeaders && { headers: headers.map(header => [header.name, bytesOf(header.value, 'header')]) },
            partition: partition.trim() ? Number(partition) : undefined,
            timestamp: timestampOf(time.trim()),
            topic: target === topic ? undefined : target.trim(),
        };
    } catch (cause) {
        error = cause;
    }
    const query = { partitioner: !partition.trim() && partitioner };
    const request = body ? { method: 'POST', path: original ? `${recordsPath(topic, original)}/resend` : recordsPath(topic), query, body } : null;
    const setHeader = (/** @type {number} */ index, /** @type {object} */ change) => setHeaders(headers.with(index, { ...headers[index], ...change }));
    return html`
        <${ActionDialog} title=${original ? `Send ${placeOf(original)} again` : 'New record'} verb="Send" request=${request} onClose=${onClose} onDone=${onDone}>
            <${DraftField} label="Key" absent="no key" subject=${`${target}-key`} draft=${key} rows=${template?.key ? 3 : undefined}
                onChange=${(/** @type {Draft} */ draft) => setKey(key.text && !draft.text && draft.form === 'text' ? { ...draft, form: 'null' } : draft)} />
            <${DraftField} label="Value" absent="no value (tombstone)" subject=${`${target}-value`} draft=${value} onChange=${setValue}
                rows=${template?.value ? 10 : 5} hint="Ctrl Enter sends." />
            ${areHeadersFixed ? html`<small>The headers are too many or too long to edit. They are sent unchanged.</small>` : html`
                ${headers.map((header, index) => html`
                    <div class="records-draft">
                        <${Field} mono label=${`Header ${index + 1} name`} value=${header.name} onChange=${(/** @type {string} */ name) => setHeader(index, { name })} />
                        <${DraftField} label=${`Header ${index + 1} value`} absent="null" draft=${header.value} onChange=${(/** @type {Draft} */ value) => setHeader(index, { value })} />
                        <${Button} kind="plain" aria-label=${`Remove header ${index + 1}`} onClick=${() => setHeaders(headers.toSpliced(index, 1))}>✕<//>
                    </div>`)}
                <div class="records-small"><${Button} onClick=${() => setHeaders([...headers, { name: '', value: { form: 'text', text: '' } }])}>Add header<//></div>`}
            <div class="records-draft">
                ${original && html`<${Field} label="Topic" value=${target} onChange=${setTarget} />`}
                <${Field} label="Partition" placeholder=${original && !key.isChanged && !partitioner && target === topic ? original.partition : 'by key'} inputmode="numeric" value=${partition} onChange=${setPartition} />
                <${Field} label="Time" placeholder="now" value=${time} onChange=${setTime} />
            </div>
            <${PartitionerField} value=${partitioner} onChange=${setPartitioner} disabled=${partition.trim() !== ''} />
            <${InlineError} error=${error} />
        <//>`;
}

/** In other text, indenting would remove spaces. @param {string} text */
function isJsonText(text) {
    try {
        return JSON.parse(text) instanceof Object;
    } catch {
        return false;
    }
}

/** @param {{label: string, absent: string, subject?: string, draft: Draft, onChange: (draft: Draft) => void}} props */
function DraftField({ label, absent, subject, draft, onChange, ...rest }) {
    const change = (/** @type {Partial<Draft>} */ values) => onChange({ ...draft, ...values, isChanged: true, size: undefined });
    const forms = [...FORMATS.filter(({ value }) => subject || !isEncoded(value)), NULL_FORM];
    const placeholder = draft.size ? `the original ${formatBytes(draft.size)}; type to replace it` : draft.form === 'null' ? absent : '';
    return html`
        <div class="records-draft">
            <${Field} mono label=${label} placeholder=${placeholder} value=${draft.form === 'null' ? '' : draft.text} ...${rest}
                onChange=${(/** @type {string} */ text) => change({ text, form: draft.form === 'null' ? 'text' : draft.form })} />
            <div class="records-form">
                <select aria-label=${`Format of the ${label.toLowerCase()}`} value=${draft.form}
                    onInput=${(/** @type {{currentTarget: HTMLSelectElement}} */ event) => change({ form: event.currentTarget.value, subject: draft.subject ?? (draft.schemaId ? undefined : subject) })}>
                    ${forms.map(form => html`<option value=${form.value}>${form.label}</option>`)}
                </select>
                ${label === 'Value' && draft.form !== 'null' && isJsonText(draft.text) && html`
                    <${Button} onClick=${() => change({ text: indent(draft.text) })}>Indent<//>`}
            </div>
        </div>
        ${draft.window && draft.form !== 'null' && html`<small>The key keeps its window ${draft.window}.</small>`}
        ${usesSchema(draft.form) && draft.message !== undefined && !draft.size && html`
            <${Field} inline label=${`Protobuf message of the ${label.toLowerCase()}`} value=${draft.message}
                onChange=${(/** @type {string} */ message) => change({ message })} />`}
        ${usesSchema(draft.form) && !draft.size && html`
            <${Field} inline label=${`Subject for the ${label.toLowerCase()}'s JSON`} placeholder=${draft.schemaId && `schema ${draft.schemaId}`} value=${draft.subject ?? ''}
                onChange=${(/** @type {string} */ subject) => change({ subject })} />`}`;
}
