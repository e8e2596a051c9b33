import { isTime, placeOf } from '../records/view.js';
import { Button, formatDateTime, formatDuration, html, Notice, path, Pending, plural, refresh, Status, usePoll } from '../ui/index.js';

/** @import { Hop, TraceReply } from './json.js' */

/** @type {Record<string, [tone: string, title: string]>} */
const states = { passed: ['good', 'Passed'], before: ['wait', 'Not passed'], stuck: ['bad', 'Stuck'], unknown: ['quiet', 'Unknown'] };

/**
 * The way of a record through all topics. A search reads much, so it repeats only on request.
 * @param {{record: string}} props `record` is the record's path in the API.
 */
export function Trace({ record }) {
    /** @type {ReturnType<typeof usePoll<TraceReply>>} */
    const poll = usePoll(`${record}/trace`, {}, { every: 0 });
    const trace = poll.data;
    return html`
        <${Pending} poll=${poll} what="the trace" />
        ${trace && html`
            ${trace.gaps.length > 0 && html`
                <${Notice} tone="wait">The trace is incomplete: ${trace.gaps.join('; ')}. The command <code>compat trace</code> has options for its limits.<//>`}
            ${trace.hops.length === 0 ? html`<${Notice}>A trace starts only at a committed record outside the internal topics.<//>` : html`
                <ol class="trace" aria-label="The record's way">
                    ${trace.hops.map(hop => html`<${Step} key=${`${hop.topic} ${placeOf(hop)}`} hop=${hop} />`)}
                </ol>`}
            <div class="toolbar">
                <span class="quiet grow">Searched ${plural(trace.records, 'record')} of ${plural(trace.topics, 'topic')}.</span>
                <${Button} onClick=${refresh}>Search again<//>
            </div>`}`;
}

/** @param {{hop: Hop}} props */
function Step({ hop }) {
    const { deadLetter: letter, groups, groupCount } = hop;
    return html`
        <li data-link=${hop.link.kind} aria-current=${hop.link.kind === 'start' ? 'step' : undefined}>
            <div class="trace-title">
                <a href=${path`#/topics/${hop.topic}/${hop.partition}/${hop.offset}`}>${hop.topic} <span class="mono">${placeOf(hop)}</span></a>
                ${hop.delayMs !== null && html`<span>+${formatDuration(hop.delayMs)}</span>`}
                <span class="quiet">${isTime(hop.timestamp) ? formatDateTime(hop.timestamp) : 'No time'}</span>
            </div>
            <p class="mono"><bdi>${hop.key ?? 'no key'}</bdi> · <bdi>${hop.value ?? 'no value'}</bdi></p>
            <p class="quiet">${hop.link.message}</p>
            ${hop.producerId !== null && html`
                <p>Writer: ${hop.transactionalId === null ? `producer id ${hop.producerId}` : `transactional id ${hop.transactionalId}`}</p>`}
            ${letter && html`
                <p>
                    <${Status} tone="bad">Failure<//>${letter.source && ` of ${letter.source}`}${letter.group && ` in group ${letter.group}`}${': '}
                    <bdi>${letter.reason ?? 'no header has the reason'}</bdi>
                </p>`}
            ${groups.map(({ group, state, message }) => html`
                <p key=${group} data-state=${state}>
                    <${Status} tone=${states[state][0]}>${states[state][1]}<//> <a href=${path`#/groups/${group}`}>${message}</a>
                </p>`)}
            ${groupCount > groups.length && html`<a href=${path`#/groups?topic=${hop.topic}`}>${plural(groupCount - groups.length, 'more group')}</a>`}
        </li>`;
}
