import {
    ActionDialog, Button, Dialog, Field, formatBytes, html, Notice, parseTime, path, Pending, usePoll, useState,
} from '../ui/index.js';
import {
    asKey, bytesOf, draftOf, draftOfTemplate, draftsOfHeaders, formAfter, isEdited, isEncoded, membersOf, usesSchema, warningOf, withForm,
} from './draft.js';
import { FORMATS, formatsOf } from './formats.js';
import { describeLineEnds } from './lineends.js';
import { useRecord } from './pane.js';
import { PartitionerField } from './partitioner.js';
import { indent } from './text.js';
import { placeOf, recordsPath } from './view.js';
import { forOneRecord } from './words.js';

/** @typedef {import('./draft.js').Draft} Draft */
/** @typedef {import('./draft.js').HeaderDraft} HeaderDraft */
/** @typedef {import('./record.js').RecordDetail} RecordDetail */
/** @typedef {import('./json.js').SendReply} Sent */

const NULL_FORM = { value: 'null', label: 'Null' };
const NEW_HEADER = { name: { form: 'text', text: '' }, value: { form: 'text', text: '' } };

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
    const [first] = useState(() => ({
        key: asKey(initial('key', 'null')),
        value: initial('value', 'text'),
        headers: original ? draftsOfHeaders(original) : [],
    }));
    const [ownKey, setKey] = useState(first.key);
    const [ownValue, setValue] = useState(first.value);
    /** @type {{data?: import('./json.js').RecordTemplate}} */
    const { data: template } = usePoll(original ? null : path`topics/${topic}/template`, {}, { every: 0, quiet: true });
    // A template that arrives late must not replace what the user has typed.
    const key = ownKey.isTouched ? ownKey : draftOfTemplate(template?.key) ?? ownKey;
    const value = ownValue.isTouched ? ownValue : draftOfTemplate(template?.value) ?? ownValue;
    const [headers, setHeaders] = useState(first.headers);
    const [target, setTarget] = useState(topic);
    const [partition, setPartition] = useState('');
    const [partitioner, setPartitioner] = useState('');
    const [time, setTime] = useState('');
    const [allow, setAllow] = useState('');
    const [matchesStored, setMatchesStored] = useState(true);
    const sendsKey = original ? isEdited(key, first.key) : key.form !== 'null';
    const sendsValue = !original || isEdited(value, first.value);
    const warnings = [sendsKey && warningOf('key', key), sendsValue && warningOf('value', value)].filter(Boolean);

    let body, error;
    try {
        if (!/^\d{0,9}$/.test(partition.trim())) throw new Error('The partition is a number. Leave it empty for the default.');
        body = {
            ...sendsKey && membersOf('key', key),
            ...sendsValue && membersOf('value', value),
            ...headers !== first.headers && { headers: headers?.map(pairOf) },
            partition: partition.trim() ? Number(partition) : undefined,
            timestamp: timestampOf(time.trim()),
            topic: target === topic ? undefined : target.trim(),
        };
    } catch (cause) {
        error = cause;
    }
    const keepsPartition = original && !sendsKey && !partitioner && target === topic;
    const query = { partitioner: !partition.trim() && partitioner, allow, matchStored: !matchesStored && 'false' };
    const request = body ? { method: 'POST', path: original ? `${recordsPath(topic, original)}/resend` : recordsPath(topic), query, body } : null;
    return html`
        <${ActionDialog} title=${original ? `Send ${placeOf(original)} again` : 'New record'} verb="Send" request=${request} error=${error}
            warnings=${warnings} reword=${forOneRecord} onClose=${onClose} onDone=${onDone}>
            <${DraftField} label="Key" absent="no key" subject=${`${target}-key`} draft=${key} rows=${template?.key ? 3 : undefined}
                onChange=${setKey} />
            <${DraftField} label="Value" absent="no value (tombstone)" subject=${`${target}-value`} draft=${value} onChange=${setValue}
                rows=${template?.value ? 10 : 5} hint="Ctrl Enter sends." />
            ${headers ? html`<${HeaderFields} headers=${headers} onChange=${setHeaders} />`
            : html`<small>The headers are too many or too long to edit. They are sent unchanged.</small>`}
            <div class="records-draft">
                ${original && html`<${Field} label="Topic" value=${target} onChange=${setTarget} />`}
                <${Field} label="Partition" placeholder=${keepsPartition ? original.partition : 'by key'} inputmode="numeric"
                    name="partition" value=${partition} onChange=${setPartition} />
                <${Field} label="Time" placeholder="now" value=${time} onChange=${setTime} />
            </div>
            <div class="records-draft">
                <${PartitionerField} name="partitioner" value=${partitioner} onChange=${setPartitioner} disabled=${partition.trim() !== ''} />
                <${Field} label="Allow findings" placeholder="none" name="allow" value=${allow} onChange=${setAllow} />
            </div>
            <${Field} label="Encode like the stored records" name="matchStored" value=${matchesStored} onChange=${setMatchesStored} />
        <//>`;
}

/** @param {HeaderDraft} header */
const pairOf = ({ name, value }) => [bytesOf(name, 'header'), bytesOf(value, 'header')];

/** @param {{headers: HeaderDraft[], onChange: (headers: HeaderDraft[]) => void}} props */
function HeaderFields({ headers, onChange }) {
    /** @type {(index: number, values: Partial<HeaderDraft>) => void} */
    const change = (index, values) => onChange(headers.with(index, { ...headers[index], ...values }));
    return html`
        ${headers.map(({ name, value }, index) => html`
            <div class="records-draft">
                <${TextField} label=${`Header ${index + 1} name`} draft=${name}
                    onChange=${(/** @type {string} */ text) => change(index, { name: { ...name, text } })} />
                <${DraftField} label=${`Header ${index + 1} value`} absent="null" draft=${value}
                    onChange=${(/** @type {Draft} */ value) => change(index, { value })} />
                <${Button} kind="plain" aria-label=${`Remove header ${index + 1}`}
                    onClick=${() => onChange(headers.toSpliced(index, 1))}>✕<//>
            </div>`)}
        <div class="records-small"><${Button} onClick=${() => onChange([...headers, NEW_HEADER])}>Add header<//></div>`;
}

/** @param {{draft: Draft, rows?: number, hint?: string}} props */
function TextField({ draft, rows = draft.isMultiline ? 2 : undefined, hint, ...rest }) {
    const hints = [describeLineEnds(draft), hint].filter(Boolean).join(' ');
    return html`<${Field} mono value=${draft.form === 'null' ? '' : draft.text} rows=${rows} hint=${hints} ...${rest} />`;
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
    const [refusedForm, setRefusedForm] = useState(/** @type {{label: string} | undefined} */ (undefined));
    const change = (/** @type {Partial<Draft>} */ values) => {
        setRefusedForm(undefined);
        onChange({ ...draft, ...values, isTouched: true });
    };
    const changeForm = (/** @type {{currentTarget: HTMLSelectElement}} */ { currentTarget: select }) => {
        const converted = withForm(draft, select.value);
        if (converted) change({ ...converted, isFormChosen: true, subject: draft.subject ?? (draft.schemaId ? undefined : subject) });
        else setRefusedForm({ label: select.selectedOptions[0].label });
    };
    const part = label.toLowerCase();
    const forms = [...FORMATS.filter(({ value }) => subject || !isEncoded(value)), NULL_FORM];
    const unshown = draft.size ? `the original ${formatBytes(draft.size)}; type to replace it` : '';
    const namesSchema = usesSchema(draft.form) && (!draft.size || draft.text !== '');
    return html`
        <div class="records-draft">
            <${TextField} label=${label} placeholder=${draft.form === 'null' ? absent : unshown} draft=${draft} ...${rest}
                onChange=${(/** @type {string} */ text) => change({ text, form: formAfter(draft, text) })} />
            <div class="records-form">
                <select aria-label=${`Format of the ${part}`} name=${`${part}Format`} value=${draft.form} onInput=${changeForm}>
                    ${forms.map(form => html`<option value=${form.value}>${form.label}</option>`)}
                </select>
                ${label === 'Value' && draft.form !== 'null' && isJsonText(draft.text) && html`
                    <${Button} onClick=${() => change({ text: indent(draft.text) })}>Indent<//>`}
            </div>
        </div>
        ${refusedForm && html`
            <${Notice} tone="bad">${`The ${part} cannot be converted to ${refusedForm.label}. To replace it, clear the field first.`}<//>`}
        ${draft.window && draft.form !== 'null' && html`<small>The key keeps its window ${draft.window}.</small>`}
        ${namesSchema && draft.message !== undefined && html`
            <${Field} inline label=${`Protobuf message of the ${part}`} name=${`${part}Message`} value=${draft.message}
                onChange=${(/** @type {string} */ message) => change({ message })} />`}
        ${namesSchema && html`
            <${Field} inline label=${`Subject for the ${part}'s JSON`} name=${`${part}Subject`}
                placeholder=${draft.schemaId && `schema ${draft.schemaId}`} value=${draft.subject ?? ''}
                onChange=${(/** @type {string} */ subject) => change({ subject })} />`}`;
}
