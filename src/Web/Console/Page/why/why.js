import { Field, formatWhen, html, Name, path, Pending, plural, Status, useEffect, usePoll, useState } from '../ui/index.js';

/** @import { GroupReason, WhyReply } from './json.js' */
/** @typedef {{topic: string, partition: number | string, offset: number | string}} Place */

const TYPING_MS = 250;

/** @type {Record<string, [tone: string, title: string]>} */
const titles = {
    visible: ['good', 'Visible'], deleted: ['bad', 'Deleted'], compacted: ['bad', 'Compacted'], damaged: ['bad', 'Damaged'], 'not-written': ['quiet', 'Not written yet'],
    marker: ['quiet', 'Marker'], aborted: ['bad', 'Aborted'], 'not-replicated': ['wait', 'Not replicated'],
    'open-transaction': ['wait', 'In an open transaction'], 'behind-open-transaction': ['wait', 'Behind an open transaction'],
    'not-due': ['wait', 'Not due'], 'behind-not-due': ['wait', 'Behind a delayed record'],
    passed: ['good', 'Passed'], fetched: ['good', 'Fetched, not committed'], 'not-reached': ['wait', 'Not reached'], 'no-offset': ['wait', 'No offset'],
    'no-holder': ['wait', 'No holder'], 'holder-lost': ['bad', 'Holder lost'], rebalancing: ['wait', 'Rebalancing'], 'not-subscribed': ['quiet', 'Not subscribed'],
    'crash-loop': ['bad', 'Crash loop'], stalled: ['wait', 'No progress'], 'no-group': ['quiet', 'No such group'], unavailable: ['bad', 'Unknown'],
    locked: ['wait', 'With a worker'], released: ['wait', 'Released'], 'lock-limit': ['wait', 'Too many in flight'], accepted: ['good', 'Accepted'],
    rejected: ['bad', 'Rejected'], 'given-up': ['bad', 'Given up'], finished: ['quiet', 'Finished'], skipped: ['quiet', 'Skipped'],
};

/**
 * One reason. A group's reason that repeats the record's own shows only its title.
 * @param {{place: Place, reason: GroupReason & Pick<WhyReply, 'transaction'>, repeats?: boolean}} props
 */
function Explanation({ place, reason: { group, reason, message, remedy, until, setting, link, behind, client, transaction }, repeats }) {
    const [tone, title] = titles[reason] ?? ['quiet', reason];
    const clientId = client ?? transaction?.client;
    const links = [
        until !== null && html`<span>until ${formatWhen(until)}</span>`,
        behind !== null && html`<a href=${path`#/topics/${place.topic}/${place.partition}/${behind}`}>Offset ${behind}</a>`,
        link === 'transactions' && html`<a href="#/transactions">Transactions</a>`,
        link === 'broker' && html`<a href="#/broker">Brokers</a>`,
        clientId && html`<a href=${path`#/clients/${clientId}`}>Client</a>`,
        setting && html`<code>${setting}</code>`,
    ].filter(Boolean);
    return html`
        <li data-reason=${reason}>
            <div class="why-title">
                ${group !== null && html`<${Name} text=${group} href=${reason === 'no-group' ? undefined : path`#/groups/${group}`} />`}
                <${Status} tone=${tone}>${title}<//>
            </div>
            ${!repeats && html`
                <p>${message}${remedy && html` <span class="quiet">${remedy}</span>`}</p>
                ${links.length > 0 && html`<p class="why-links">${links}</p>`}`}
        </li>`;
}

/**
 * Says why consumers do not see a record: first for any consumer, then for each group that reads the topic, and for one that the user names.
 * @param {Place & {group?: string | null}} props
 */
export function Why({ group, ...place }) {
    const address = path`topics/${place.topic}/records/${place.partition}/${place.offset}/why`;
    const [typed, setTyped] = useState(group ?? '');
    const [asked, setAsked] = useState(typed);
    useEffect(() => setTyped(group ?? ''), [group]);
    useEffect(() => {
        const timer = setTimeout(() => setAsked(typed), TYPING_MS);
        return () => clearTimeout(timer);
    }, [typed]);
    const poll = usePoll(address), named = usePoll(asked ? address : null, { group: asked });
    const all = /** @type {WhyReply | undefined} */ (poll.data), one = /** @type {GroupReason | undefined} */ (asked ? named.data : undefined);
    const { groups = [], groupCount = 0 } = all ?? {};
    return html`
        <div class="why" role="region" aria-label="Who sees this record">
            <${Pending} poll=${poll} what="the partition's leader" />
            ${all && html`
                <ul>
                    <${Explanation} place=${place} reason=${all} />
                    ${groups.filter(reason => reason.group !== one?.group).map(reason => html`
                        <${Explanation} key=${reason.group} place=${place} reason=${reason} repeats=${reason.reason === all.reason} />`)}
                </ul>
                ${groupCount === 0 && html`<p class="quiet">No group reads this topic.</p>`}
                ${groupCount > groups.length && html`<a href=${path`#/groups?topic=${place.topic}`}>${plural(groupCount - groups.length, 'more group')}</a>`}
                <${Field} inline label="Why not in" placeholder="Group id" value=${typed} onChange=${setTyped} />
                ${asked && html`<${Pending} poll=${named} what="the group" />`}
                ${one && html`<ul><${Explanation} place=${place} reason=${one} /></ul>`}`}
        </div>`;
}
