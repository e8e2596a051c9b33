import {
    Button, Empty, Filter, formatCount, Header, html, Name, Notice, path, Pending, plural, route, setQuery, Table, useOrderUnderPointer, usePoll,
    useState,
} from '../ui/index.js';
import { byFirstTime, Missing, nameOf, RequestList, State, userOf, Views } from './parts.js';

/** @import { ClientListReply, ListedClient, RequestListReply, RequestReport } from './json.js' */

const MOST_CLIENTS = 500, MOST_REQUESTS = 100, RECENT_MS = 10_000;

/** @param {number} count */
const countOrNothing = count => count > 0 && formatCount(count);

/** @type {import('../ui/table.js').Column<ListedClient>[]} */
const columns = [
    { title: 'Client', width: '1.2fr', cell: client => html`<${Name} text=${nameOf(client)} />` },
    { title: 'State', width: '2.6fr', cell: client => html`<${State} client=${client} />` },
    { title: 'Library', width: '1.4fr', optional: true, cell: client => html`<span title=${client.software}>${client.software}</span>` },
    { title: 'From', optional: true, cell: client => html`<${Name} text=${[userOf(client), client.host].filter(Boolean).join(' at ')} />` },
    { title: 'Topics', optional: true, cell: client => client.topics.map(topic => topic.name).join(', ') },
    { title: 'Written', width: '84px', number: true, optional: true, cell: client => countOrNothing(client.written) },
    { title: 'Read', width: '84px', number: true, optional: true, cell: client => countOrNothing(client.read) },
    { title: 'Failed', width: '64px', number: true, optional: true, cell: client => countOrNothing(client.failures) },
];

/** The filter in the address, and its tool bar. @param {string[]} names The exact filters that links may add. */
function useFilter(names) {
    const query = Object.fromEntries(['q', ...names].map(name => [name, route.query.get(name) ?? '']));
    const controls = html`
        <${Filter} value=${query.q} onChange=${(/** @type {string} */ q) => setQuery({ q })} />
        ${names.filter(name => query[name]).map(name => html`
            <${Button} title="Remove this filter" onClick=${() => setQuery({ [name]: null })}><${Name} text=${`${name} ${query[name]}`} /> ✕<//>`)}`;
    return { query, controls, isSet: Object.values(query).some(Boolean) };
}

/** @param {{reply?: {restricted: boolean}}} props */
const Restriction = ({ reply }) => reply?.restricted && html`
    <${Notice}>Some clients and requests may be hidden. Seeing all of them needs the right Describe on the cluster, and on all topics and groups.<//>`;

/** The title of an empty list claims no more than the user can know. @param {string} title @param {{restricted: boolean}} [reply] */
const withinRights = (title, reply) => reply?.restricted ? `${title}, as far as you may see` : title;

export function Clients() {
    const filter = useFilter(['topic', 'group']);
    const poll = usePoll('clients', { ...filter.query, limit: MOST_CLIENTS });
    /** @type {ClientListReply | undefined} */
    const data = poll.data;
    const { ordered, listeners } = useOrderUnderPointer(data?.clients ?? [], client => client.id);
    const empty = filter.isSet ? html`<${Empty} title=${withinRights('No client matches', data)} />`
        : html`<${Empty} title=${withinRights('No clients', data)} action=${html`<a class="button" href="#/connect">Connect your code</a>`}>
            A client appears here with its first request.<//>`;
    return html`
        <${Header} title="Clients" facts=${[data && plural(data.total, 'client'), data && data.total > MOST_CLIENTS && `the first ${MOST_CLIENTS} are shown`]} />
        <${Views} value="clients" />
        <div class="toolbar">${filter.controls}</div>
        <${Pending} poll=${poll} what="the clients" />
        <${Restriction} reply=${data} />
        <${Missing} brokers=${data?.unanswered} />
        ${data && html`
            <${Table} main anchor label="Clients" columns=${columns} rows=${ordered} listeners=${listeners} reset=${filter.query.q} empty=${empty}
                rowKey=${(/** @type {ListedClient} */ client) => client.id} href=${(/** @type {ListedClient} */ client) => path`#/clients/${client.id}`} />`}`;
}

/**
 * Lines that still repeat would change places with each poll, so the recent ones are ordered by their first time.
 * @param {RequestReport[]} requests The newest first.
 */
function steady(requests) {
    const recent = requests.filter(request => request.lastAt > requests[0].lastAt - RECENT_MS);
    return [...recent.sort(byFirstTime), ...requests.slice(recent.length)];
}

export function Requests() {
    const filter = useFilter(['client', 'topic', 'group']);
    const failed = route.query.has('failed') && route.query.get('failed') !== 'false';
    const [isPaused, setPaused] = useState(false);
    const poll = usePoll('requests', { ...filter.query, failed, limit: MOST_REQUESTS }, { every: isPaused ? 0 : undefined });
    /** @type {RequestListReply | undefined} */
    const data = poll.data;
    return html`
        <${Header} title=${failed ? 'Failed requests' : 'Requests'}
            facts=${['repeated requests share a line', data && data.total > MOST_REQUESTS && `the newest ${MOST_REQUESTS} of ${formatCount(data.total)} lines are shown`]} />
        <${Views} value=${failed ? 'requests?failed' : 'requests'} />
        <div class="toolbar">${filter.controls}<${Button} shortcut="l" pressed=${!isPaused} onClick=${() => setPaused(!isPaused)}>Live<//></div>
        <${Pending} poll=${poll} what="the requests" />
        <${Restriction} reply=${data} />
        <${Missing} brokers=${data?.unanswered} />
        ${data && (data.requests.length > 0 ? html`<${RequestList} label="Requests" withClient requests=${steady(data.requests)} />`
            : html`<${Empty} title=${withinRights(filter.isSet ? 'No request matches' : failed ? 'No request has failed' : 'No requests', data)}>
                The broker records requests from its start on, also while no page is open.<//>`)}`;
}
