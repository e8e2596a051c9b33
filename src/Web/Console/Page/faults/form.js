import { ActionDialog, Field, html, route, useState } from '../ui/index.js';

const APIS = ['Produce', 'Fetch', 'Metadata', 'ListOffsets', 'OffsetCommit', 'OffsetFetch', 'FindCoordinator', 'JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup',
    'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'ShareFetch', 'ShareAcknowledge', 'StreamsGroupHeartbeat', 'InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn',
    'TxnOffsetCommit', 'EndTxn', 'CreateTopics', 'DeleteTopics', 'ApiVersions', 'SchemaRegistry'];

const ERRORS = ['NOT_LEADER_OR_FOLLOWER', 'NOT_ENOUGH_REPLICAS', 'REQUEST_TIMED_OUT', 'MESSAGE_TOO_LARGE', 'UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED',
    'OFFSET_OUT_OF_RANGE', 'KAFKA_STORAGE_ERROR', 'NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'REBALANCE_IN_PROGRESS', 'UNKNOWN_MEMBER_ID', 'PRODUCER_FENCED'];

/** Each effect's member in the JSON, and the label and first value of its field, if it has one. */
const EFFECTS = [
    { value: 'answer', label: 'Answer with an error', field: 'Error', first: ERRORS[0] },
    { value: 'delayMs', label: 'Delay', field: 'Delay in ms', first: '5000' },
    { value: 'hold', label: 'Hold until the fault is ended' },
    { value: 'drop', label: 'Drop without a response' },
    { value: 'close', label: 'Close the connection' },
    { value: 'loseAnswer', label: 'Carry out, then lose the response' },
    { value: 'cutAnswer', label: 'Carry out, then cut the response', field: 'Bytes that arrive', first: '10' },
];

/** Other text goes to the broker as it is, which says what is wrong with it. @param {string} text */
const number = text => text.trim() === '' ? undefined : /^\d+$/.test(text.trim()) ? Number(text) : text.trim();

/** @param {{onClose: () => void}} props */
export function NewFault({ onClose }) {
    const [form, setForm] = useState({
        api: 'Produce', effect: 'answer', value: ERRORS[0], topic: route.query.get('topic') ?? '', client: route.query.get('client') ?? '', partitions: '', times: '',
    });
    const isRegistry = form.api === 'SchemaRegistry';
    const effect = EFFECTS.find(each => each.value === form.effect) ?? EFFECTS[0];
    const hasPartitions = form.effect === 'answer' && ['Produce', 'Fetch', 'ListOffsets', 'OffsetCommit', 'TxnOffsetCommit'].includes(form.api);

    /** @param {keyof typeof form} name */
    const bind = name => ({
        value: form[name],
        onChange(/** @type {string} */ value) {
            const next = { ...form, [name]: value };
            if (next.effect !== form.effect || (next.api === 'SchemaRegistry') !== isRegistry) {
                next.value = next.effect === 'answer' && next.api === 'SchemaRegistry' ? '503' : EFFECTS.find(each => each.value === next.effect)?.first ?? '';
            }
            setForm(next);
        },
    });
    const body = {
        api: form.api || undefined,
        [isRegistry ? 'subject' : 'topic']: form.topic.trim() || undefined,
        partitions: hasPartitions && form.partitions.trim() ? form.partitions.split(/[\s,]+/).filter(Boolean).map(number) : undefined,
        client: isRegistry ? undefined : form.client || undefined,
        [effect.value]: effect.field ? number(form.value) : true,
        times: number(form.times),
    };
    return html`
        <${ActionDialog} title="New fault" verb="Switch on" onClose=${onClose} request=${effect.field && !form.value.trim() ? null : { method: 'POST', path: 'faults', body }}>
            <div class="faults-form">
                <${Field} label="Request" options=${[...APIS, { value: '', label: 'Any' }]} ...${bind('api')} />
                <${Field} label="Times" placeholder="until it is ended" inputmode="numeric" ...${bind('times')} />
                <${Field} label="Effect" options=${EFFECTS} ...${bind('effect')} />
                ${effect.field ? html`
                    <${Field} label=${isRegistry && form.effect === 'answer' ? 'HTTP status' : effect.field} mono
                        list=${form.effect === 'answer' && !isRegistry ? 'faults-errors' : undefined} ...${bind('value')} />` : html`<span />`}
                <${Field} label=${isRegistry ? 'Subject' : 'Topic'} placeholder="any" ...${bind('topic')} />
                ${!isRegistry && html`<${Field} label="Client id" placeholder="any" ...${bind('client')} />`}
                ${hasPartitions && html`<${Field} label="Partitions" placeholder="all" ...${bind('partitions')} />`}
            </div>
            <datalist id="faults-errors">${ERRORS.map(error => html`<option value=${error} />`)}</datalist>
        <//>`;
}
