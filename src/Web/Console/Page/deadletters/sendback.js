import { PartitionerField } from '../records/partitioner.js';
import { ActionDialog, Field, formatCount, html, Notice, path, plural, Status, usePoll, useState } from '../ui/index.js';

/** @import { DeadLetterCause, DeadLetterList, RedrivePlan } from './json.js' */
/** @typedef {{topic: string, onClose: () => void, onDone: (outcome: RedrivePlan) => void}} DialogProps */
/** @typedef {{q?: string, partition?: string, minTime?: string, maxTime?: string, keyFormat?: string, valueFormat?: string}} Search */

const SHOWN_LETTERS = 8;

export const WRITERS = [
    { value: '', label: 'A share group, or your own code' },
    { value: 'spring', label: 'Spring' },
    { value: 'connect', label: 'Kafka Connect' },
    { value: 'streams', label: 'Kafka Streams' },
];

/** The two reasons of Kafka's brokers in fewer words. @param {{reason: string, deliveries: number}} cause */
export const describe = ({ reason, deliveries }) => reason === 'Offset rejected by client.' ? 'rejected'
    : reason === 'Offset delivery count exceeded the threshold.' ? `delivered ${plural(deliveries, 'time')}` : reason || 'no reason given';

/** @param {{outcome: RedrivePlan}} props */
export const SentBack = ({ outcome: { count, left } }) => html`
    <${Notice} tone=${left.length > 0 ? 'wait' : 'good'}>
        Sent ${plural(count, 'record')} back.
        ${left.slice(0, 3).map(each => ` Left ${formatCount(each.count)}: ${each.reason.replace(/\.$/, '')}.`)}
    <//>`;

/** Sends the counted dead letters of share groups. @param {DialogProps & {count: number, cause?: DeadLetterCause}} props */
export function SendCounted({ count, cause, ...rest }) {
    const [limit, setLimit] = useState(String(count));
    const body = { ...cause && { source: cause.source, group: cause.group, reason: cause.reason }, limit: limit || undefined };
    return html`
        <${RedriveDialog} body=${body} ...${rest}>
            <${Field} inline label="At most" inputmode="numeric" size="10" value=${limit} onChange=${setLimit} />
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
        to: '', partitioner: '', reason: '', dropHeader: '', limit: '', copies: false, allowCompacted: false,
    });
    const bind = (/** @type {keyof typeof form} */ name) => ({
        value: form[name],
        onChange: (/** @type {string | boolean} */ value) => setForm(old => ({ ...old, [name]: value })),
    });
    const headers = chosenWriter ?? found.data?.frameworks?.[0]?.headers ?? '';
    const to = form.to.trim();
    const dropped = form.dropHeader.split(',').map(name => name.trim()).filter(Boolean);
    const range = rangeOf(search);
    const options = {
        ...form, ...range, headers, to,
        partitioner: to && form.partitioner,
        copies: headers === 'spring' && form.copies,
        dropHeader: dropped.length > 0 && dropped,
    };
    const body = Object.fromEntries(Object.entries(options).filter(([, value]) => value));
    const extent = range.since || range.before ? 'the chosen time range' : 'the whole topic';
    return html`
        <${RedriveDialog} body=${found.data || found.error ? body : null}
            query=${{ keyFormat: search.keyFormat, valueFormat: search.valueFormat }} ...${rest}>
            <div class="deadletters-fields">
                <${Field} label="Written by" options=${WRITERS} value=${headers} onChange=${setWriter} />
                <${Field} label="To topic" placeholder="the source in the headers" ...${bind('to')} />
                ${to && html`<${PartitionerField} ...${bind('partitioner')} />`}
            </div>
            <${Field} mono label="Search" hint=${`It covers ${extent}, not only the rows in view.`} ...${bind('where')} />
            <div class="deadletters-fields">
                <${Field} label="Reason contains" ...${bind('reason')} />
                <${Field} mono label="Drop headers" placeholder="none" hint="Such as failed, retry-*" ...${bind('dropHeader')} />
                <${Field} label="At most" inputmode="numeric" placeholder="all" ...${bind('limit')} />
            </div>
            ${headers === 'spring' && html`<${Field} label="Send copies instead of the originals" ...${bind('copies')} />`}
            ${(headers || to) && html`<${Field} label="Allow compacted topics" ...${bind('allowCompacted')} />`}
        <//>`;
}

/** @param {DialogProps & {body: object | null, query?: import('../ui/router.js').Query}} props */
const RedriveDialog = ({ topic, body, query, ...rest }) => html`
    <${ActionDialog} danger title="Send dead letters back" verb="Send back" ...${rest}
        request=${body && { method: 'POST', path: path`dead-letters/${topic}/redrive`, query, body }}
        pin=${(/** @type {RedrivePlan} */ { ends }) => ({ body: { ...body, ends } })}
        details=${(/** @type {RedrivePlan} */ plan) => html`<${Preview} topic=${topic} plan=${plan} />`} />`;

/** @param {{topic: string, plan: RedrivePlan}} props */
function Preview({ topic, plan: { letters, count, left, warnings = [] } }) {
    const others = left.reduce((sum, each) => sum + each.count, count) - Math.min(letters.length, SHOWN_LETTERS);
    return html`
        ${warnings.map(warning => html`<${Notice} tone="wait">${warning}<//>`)}
        ${letters.length > 0 && html`
            <table aria-label="Dead letters" class="deadletters-preview">
                <thead><tr><th>Dead letter</th><th>Goes to</th><th class="number">Was offset</th><th>Cause</th></tr></thead>
                <tbody>${letters.slice(0, SHOWN_LETTERS).map(({ partition, offset, problem, ...letter }) => html`
                    <tr>
                        <td><a href=${path`#/topics/${topic}/${partition}/${offset}`}>${partition}@${offset}</a></td>
                        <td>
                            ${problem ? html`<${Status} tone="bad">${problem}<//>` : `${letter.destination} ${letter.destinationPartition}`}
                        </td>
                        <td class="number">${letter.source && formatCount(letter.sourceOffset)}</td>
                        <td>${describe(letter)}</td>
                    </tr>`)}
                </tbody>
            </table>`}
        ${others > 0 && html`<small>and ${formatCount(others)} more</small>`}`;
}
