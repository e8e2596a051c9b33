import { PartitionerField } from '../records/partitioner.js';
import { line, note } from '../records/text.js';
import { ActionDialog, Field, formatCount, html, Notice, path, plural, Status, usePoll, useState } from '../ui/index.js';

/** @import { DeadLetterCause, DeadLetterList, ListedLetter, RedrivePlan } from './json.js' */
/** @typedef {{topic: string, onClose: () => void, onDone: (outcome: RedrivePlan) => void}} DialogProps */
/** @typedef {{q?: string, partition?: string, minTime?: string, maxTime?: string, keyFormat?: string, valueFormat?: string}} Search */

const SHOWN_LETTERS = 8;

const ENCODINGS = [
    { value: '', label: 'Automatic' }, { value: 'json', label: 'JSON' }, { value: 'text', label: 'Text' }, { value: 'base64', label: 'Base 64' },
];

export const WRITERS = [
    { value: '', label: 'A share group, or your own code' },
    { value: 'wolverine', label: 'Wolverine' },
    { value: 'spring', label: 'Spring' },
    { value: 'connect', label: 'Kafka Connect' },
    { value: 'streams', label: 'Kafka Streams' },
];

/** @param {number} least @param {number} most */
const times = (least, most) => least < most ? `${formatCount(least)} to ${formatCount(most)} times` : plural(most, 'time');

/** The two reasons of Kafka's brokers in fewer words. @param {{reason: string, deliveries: number, minDeliveries?: number}} cause */
export const describe = ({ reason, deliveries, minDeliveries = deliveries }) => reason === 'Offset rejected by client.' ? 'rejected'
    : reason === 'Offset delivery count exceeded the threshold.' ? `delivered ${times(minDeliveries, deliveries)}` : reason || 'no reason given';

/** @param {{outcome: RedrivePlan}} props */
export const SentBack = ({ outcome: { count, left, warnings = [] } }) => html`
    <${Notice} tone=${left.length + warnings.length > 0 ? 'wait' : 'good'}>
        Sent ${plural(count, 'record')} back.
        ${left.slice(0, 3).map(each => ` Left ${formatCount(each.count)}: ${each.reason.replace(/\.$/, '')}.`)}
        ${warnings.map(warning => ` ${warning}`)}
    <//>`;

/** Sends the counted dead letters of share groups. @param {DialogProps & {count: number, cause?: DeadLetterCause}} props */
export function SendCounted({ count, cause, ...rest }) {
    const [limit, setLimit] = useState(String(count));
    const [allow, setAllow] = useState('');
    const filters = cause && { source: cause.source, group: cause.group, reason: cause.reason };
    const body = { ...filters, limit: limit || undefined, allow: allow || undefined };
    return html`
        <${RedriveDialog} body=${body} ...${rest}>
            <${Field} inline label="At most" inputmode="numeric" size="10" name="limit" value=${limit} onChange=${setLimit} />
            <${Field} inline label="Allow findings" name="allow" value=${allow} onChange=${setAllow} />
        <//>`;
}

/** The page's bounds are both inclusive, and `before` is not. @param {Search} search */
const rangeOf = ({ minTime, maxTime }) => ({
    since: minTime && new Date(Number(minTime.slice(1))).toISOString(),
    before: maxTime && new Date(Number(maxTime.slice(1)) + 1).toISOString(),
});

/** Sends the records of any topic that match a search. @param {DialogProps & {search?: Search}} props */
export function SendSearched({ search = {}, ...rest }) {
    /** @type {ReturnType<typeof usePoll<DeadLetterList>>} */
    const found = usePoll('dead-letters', { frameworks: true, topic: rest.topic }, { every: 0, quiet: true });
    const [chosenWriter, setWriter] = useState(/** @type {string | undefined} */ (undefined));
    const [form, setForm] = useState({
        where: [search.q, search.partition && `partition:${search.partition}`].filter(Boolean).join(' '),
        to: '', partitioner: '', reason: '', dropHeader: '', limit: '', allow: '', copies: false, allowCompacted: false, again: false,
    });
    const [envelope, setEnvelope] = useState(/** @type {Record<string, string>} */ ({}));
    const bindEnvelope = (/** @type {string} */ name) => ({
        name,
        value: envelope[name] ?? '',
        onChange: (/** @type {string} */ value) => setEnvelope(old => ({ ...old, [name]: value })),
    });
    const bind = (/** @type {keyof typeof form} */ name) => ({
        name,
        value: form[name],
        onChange: (/** @type {string | boolean} */ value) => setForm(old => ({ ...old, [name]: value })),
    });
    const headers = chosenWriter ?? found.data?.frameworks?.[0]?.headers ?? '';
    const to = form.to.trim();
    const placesKeys = to !== '' || headers === 'wolverine' || (!headers && !!envelope.topicFrom);
    const dropped = form.dropHeader.split(',').map(name => name.trim()).filter(Boolean);
    const range = rangeOf(search);
    const options = {
        ...form, ...!headers && envelope, ...range, headers, to,
        partitioner: placesKeys && form.partitioner,
        copies: headers === 'spring' && form.copies,
        dropHeader: dropped.length > 0 && dropped,
    };
    const body = Object.fromEntries(Object.entries(options).filter(([, value]) => value));
    const extent = range.since || range.before ? 'the chosen time range' : 'the whole topic';
    return html`
        <${RedriveDialog} body=${found.data || found.error ? body : null}
            query=${{ keyFormat: search.keyFormat, valueFormat: search.valueFormat }} ...${rest}>
            <div class="deadletters-fields deadletters-wide">
                <${Field} label="Written by" name="headers" options=${WRITERS} value=${headers} onChange=${setWriter} />
                <${Field} label="To topic" placeholder="the source in the headers" ...${bind('to')} />
            </div>
            ${!headers && html`
                <details>
                    <summary>Your own format</summary>
                    <div class="stack">
                        <${Field} mono label="Topic from" hint="A JSON field such as source.topic, or header.NAME"
                            ...${bindEnvelope('topicFrom')} />
                        ${[['Value', 'value'], ['Key', 'key'], ['Headers', 'headers']].map(([label, part]) => html`
                            <div class="deadletters-fields deadletters-wide">
                                <${Field} mono label=${`${label} from`} ...${bindEnvelope(`${part}From`)} />
                                <${Field} label=${`${label} as`} options=${ENCODINGS} ...${bindEnvelope(`${part}As`)} />
                            </div>`)}
                    </div>
                </details>`}
            ${placesKeys && html`<${PartitionerField} ...${bind('partitioner')} />`}
            <${Field} mono label="Search" hint=${`It covers ${extent}, not only the rows in view.`} ...${bind('where')} />
            <div class="deadletters-fields">
                <${Field} label="Reason contains" ...${bind('reason')} />
                <${Field} mono label="Drop headers" placeholder="none" hint="Such as failed, retry-*" ...${bind('dropHeader')} />
                <${Field} label="At most" inputmode="numeric" placeholder="all" ...${bind('limit')} />
            </div>
            ${headers === 'spring' && html`<${Field} label="Send copies instead of the originals" ...${bind('copies')} />`}
            <div class="deadletters-fields deadletters-wide">
                <${Field} label="Repeat those already sent" ...${bind('again')} />
                <${Field} label="Allow compacted topics" ...${bind('allowCompacted')} />
                <${Field} label="Allow findings" hint="A refusal names its finding." ...${bind('allow')} />
            </div>
        <//>`;
}

/** @param {DialogProps & {body: object | null, query?: import('../ui/router.js').Query}} props */
const RedriveDialog = ({ topic, body, query, ...rest }) => html`
    <${ActionDialog} danger title="Send dead letters back" verb="Send back" ...${rest}
        request=${body && { method: 'POST', path: path`dead-letters/${topic}/redrive`, query, body }}
        isEmpty=${(/** @type {RedrivePlan} */ plan) => plan.count === 0}
        details=${(/** @type {RedrivePlan} */ plan) => html`<${Preview} topic=${topic} plan=${plan} />`} />`;

/** @param {{topic: string, plan: RedrivePlan}} props */
function Preview({ topic, plan: { letters, count, left, terms } }) {
    const others = left.reduce((sum, each) => sum + each.count, count) - Math.min(letters.length, SHOWN_LETTERS);
    return html`
        ${terms.length > 0 && html`<${Notice}>${terms.map(term => html`<div>${term}</div>`)}<//>`}
        ${letters.length > 0 && html`
            <table aria-label="Dead letters" class="deadletters-preview">
                <thead><tr><th>Dead letter</th><th>Key</th><th>Goes to</th><th class="number">Was offset</th><th>Cause</th></tr></thead>
                ${letters.slice(0, SHOWN_LETTERS).map(letter => html`<${LetterRows} topic=${topic} letter=${letter} />`)}
            </table>`}
        ${others > 0 && html`<small>and ${formatCount(others)} more</small>`}`;
}

/** @param {string | null} text */
const shown = text => text ? line(text) : note(text === null ? 'null' : 'empty');

/** @param {{topic: string, letter: ListedLetter}} props */
const LetterRows = ({ topic, letter: { partition, offset, problem, ...letter } }) => html`
    <tbody>
        <tr>
            <td><a href=${path`#/topics/${topic}/${partition}/${offset}`}>${partition}@${offset}</a></td>
            <td class="mono">${shown(letter.key)}</td>
            <td>${problem ? html`<${Status} tone="bad">${problem}<//>` : `${letter.destination} ${letter.destinationPartition}`}</td>
            <td class="number">${letter.source && formatCount(letter.sourceOffset)}</td>
            <td>${(letter.source || letter.reason) && describe(letter)}</td>
        </tr>
        <tr><td colspan="5" class="mono quiet"><span class="unseen">Value: </span>${shown(letter.value)}</td></tr>
    </tbody>`;
