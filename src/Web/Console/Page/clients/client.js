import { formatCount, formatWhen, Header, html, may, Name, Notice, path, Pending, plural, Section, session, Status, Table, usePoll, withQuery } from '../ui/index.js';
import { byFirstTime, Missing, nameOf, RequestList, Setting, userOf, WaitNotice } from './parts.js';

/** @import { ClientReply, ConnectionReport, RequestReport, TopicReport } from './json.js' */

const MOST_WAITS = 5;

/** @param {number} [time] */
const when = time => time && formatWhen(time);

/** @type {import('../ui/table.js').Column<TopicReport>[]} */
const topicColumns = [
    { title: 'Topic', cell: topic => html`<${Name} text=${topic.name} />` },
    { title: 'Written', width: '90px', number: true, cell: topic => formatCount(topic.written) },
    { title: 'Read', width: '90px', number: true, cell: topic => formatCount(topic.read) },
    { title: 'Last record', width: '100px', number: true, cell: topic => when(Math.max(topic.lastWriteAt ?? 0, topic.lastReadAt ?? 0)) || '' },
];

/** @type {import('../ui/table.js').Column<ConnectionReport>[]} */
const connectionColumns = [
    { title: 'Port', width: '60px', cell: connection => connection.port },
    { title: 'Broker', width: '60px', cell: connection => connection.broker },
    {
        title: 'State',
        cell: ({ closedAt, openedAt }) => html`<${Status} tone=${closedAt ? 'quiet' : 'good'}>${closedAt ? 'closed at' : 'open since'} ${when(closedAt ?? openedAt)}<//>`,
    },
    { title: 'Requests', width: '80px', number: true, cell: connection => formatCount(connection.requestCount) },
];

/** @param {{client: string}} props The client's id in the console, or its `client.id`. */
export function Client({ client: id }) {
    const poll = usePoll(path`clients/${id}`);
    /** @type {ClientReply | undefined} */
    const client = poll.data;
    const parent = { label: 'Clients', href: '#/clients' };
    if (!client) return html`<${Header} title="Client" parent=${parent} /><${Pending} poll=${poll} what="the client" />`;

    const transactionalId = client.connections.find(connection => connection.transactionalId)?.transactionalId;
    const facts = [
        client.software, client.host, userOf(client) && `user ${userOf(client)}`,
        ...client.groups.slice(0, 3).map(group => html`group <a href=${path`#/groups/${group}`}>${group}</a>`),
        transactionalId && `transactional id ${transactionalId}`,
        `${plural(client.requestCount, 'request')}, ${formatCount(client.failures)} failed`,
    ];
    return html`
        <${Header} title=${nameOf(client)} parent=${parent} facts=${facts}>
            ${session.info?.faults && may('alterCluster') && client.clientId && html`
                <a class="button" href=${withQuery('#/faults', { new: true, client: client.clientId })}>Inject a fault…</a>`}
        <//>
        <${Pending} poll=${poll} what="the client" />
        <${Missing} brokers=${client.unanswered} />
        <${RemovedVersions} client=${client} />
        <${Section} title="Now"><${Now} client=${client} /><//>
        ${client.requests.length > 0 && html`<${Section} title="Requests"><${RequestList} label="Requests" requests=${steady(client.requests)} /><//>`}
        <div class="columns">
            ${client.topics.length > 0 && html`
                <${Section} title="Topics">
                    <${Table} label="Topics" columns=${topicColumns} rows=${client.topics} maxRows=${8}
                        rowKey=${(/** @type {TopicReport} */ topic) => topic.name} href=${(/** @type {TopicReport} */ topic) => path`#/topics/${topic.name}`} />
                <//>`}
            ${client.connections.length > 0 && html`
                <${Section} title="Connections">
                    <${Table} label="Connections" columns=${connectionColumns} rows=${client.connections} maxRows=${8}
                        rowKey=${(/** @type {ConnectionReport} */ connection) => `${connection.broker} ${connection.port}`} />
                    <small>Processes with the same client.id, library, user and host are shown as one client.</small>
                <//>`}
        </div>`;
}

/**
 * Failures, then long waits, then the rest. Lines that repeat all the time keep their places.
 * @param {RequestReport[]} requests
 */
function steady(requests) {
    const rank = (/** @type {RequestReport} */ request) => request.failed ? 0 : request.reason && !request.error ? 1 : 2;
    return requests.toSorted((one, other) => rank(one) - rank(other) || byFirstTime(one, other));
}

/** @param {{client: ClientReply}} props */
function RemovedVersions({ client }) {
    const requests = [...new Set(client.connections.flatMap(connection => connection.removedVersions ?? []))].toSorted();
    return requests.length > 0 && html`
        <${Notice} tone="wait">
            <strong>Kafka 4 refuses this client's ${requests.join(', ')}</strong>
            <p>Upgrade the client, or raise its configured Kafka version, before it connects to Kafka 4.<${Setting} name="legacy.requests.enable" /></p>
        <//>`;
}

/** @param {{client: ClientReply}} props */
function Now({ client }) {
    const { trouble } = client;
    const all = client.connections.flatMap(connection => connection.wait ?? []);
    const unusual = all.filter(wait => !wait.routine);
    const waits = (unusual.length > 0 ? unusual : all.slice(0, 1)).slice(0, MOST_WAITS);
    return html`
        ${trouble && !trouble.waiting && html`
            <${Notice} tone="bad"><strong>The client ${trouble.summary}</strong><p>${trouble.message}<${Setting} name=${trouble.setting} /></p><//>`}
        ${waits.map(wait => html`<${WaitNotice} wait=${wait} />`)}
        ${!trouble && waits.length === 0 && html`
            <${Notice} tone=${client.open ? 'good' : 'quiet'}>
                <strong>${client.open ? 'No request is waiting' : 'Disconnected'}</strong>
                <p>${client.open ? `The broker has answered everything, last at ${when(client.lastSeen)}.` : `The client was last seen at ${when(client.lastSeen)}.`}</p>
            <//>`}`;
}
