import { SettingList } from '../topics/settings.js';
import { classes, Facts, formatBytes, formatCount, Header, html, Notice, path, Pending, plural, Section, session, Status, usePoll, withQuery, route } from '../ui/index.js';

/** @import { BrokerDetails, BrokerList, BrokerSettings, Disk, ListedBroker } from './json.js' */
/** @typedef {ListedBroker & Partial<BrokerDetails>} Broker The details need the right to describe the cluster. */

const POLL_MS = 2000;

/** @param {Disk} disk */
const diskOf = ({ path: directory, size, free, state, reason }) => html`
    <div>
        <code>${directory}</code>
        ${size !== null && free !== null && html` <span class="quiet broker-room">${formatBytes(free)} of ${formatBytes(size)} free</span>`}
        ${state !== 'online' && html` <${Status} tone=${state === 'full' || state === 'offline' ? 'bad' : 'wait'}>${state}${reason && `: ${reason}`}<//>`}
    </div>`;

/** @param {{broker: Broker, isController: boolean, isChosen: boolean, isAlone: boolean}} props */
function Card({ broker: { id, rack, state, listeners, leaders = 0, replicas, inSync = 0, disks = [], missing }, isController, isChosen, isAlone }) {
    const title = `Broker ${id}`;
    return html`
        <section class=${classes('card', isChosen && !isAlone && 'broker-chosen')} aria-label=${title}>
            <div class="toolbar">
                <h2>${isAlone ? title : html`<a href=${withQuery(path`#/broker/${id}`, Object.fromEntries(route.query))} aria-current=${isChosen}>${title}</a>`}</h2>
                ${isController && html`<span class="tag">active controller</span>`}
                <${Status} tone=${state === 'down' ? 'bad' : state === 'running' && !missing ? 'good' : 'wait'}>${state === 'running' && missing ? 'does not answer' : state}<//>
            </div>
            <${Facts} items=${[
                ['Listeners', listeners.map(({ name, protocol, address }) => html`<div><code>${address}</code> <span class="quiet">${name === protocol ? name : `${name} (${protocol})`}</span></div>`)],
                rack && ['Rack', rack],
                replicas !== undefined && ['Partitions', `leads ${formatCount(leaders)} · ${plural(replicas, 'replica')}${inSync < replicas ? `, ${formatCount(inSync)} in sync` : ''}`],
                disks.length > 0 && ['Data', disks.map(diskOf)],
            ]} />
        </section>`;
}

/** @param {{id?: string}} props */
export function Brokers({ id }) {
    const poll = usePoll('brokers', {}, { every: POLL_MS });
    /** @type {BrokerList | undefined} */
    const cluster = poll.data;
    const chosen = id ?? String(cluster?.self);
    /** @type {ReturnType<typeof usePoll<BrokerSettings>>} */
    const settings = usePoll(cluster?.maySeeSettings ? path`brokers/${chosen}/settings` : null, {}, { every: 2 * POLL_MS });
    const isAlone = cluster?.brokers.length === 1;
    return html`
        <${Header} title=${!cluster || isAlone ? 'Broker' : 'Brokers'}
            facts=${cluster ? [`Compat ${session.info?.version}`, html`cluster <code>${cluster.clusterId}</code>`, !isAlone && `this page comes from broker ${cluster.self}`] : []} />
        <${Pending} poll=${poll} what="the brokers" />
        ${cluster && html`
            <div class="columns broker-cards">
                ${cluster.brokers.map(broker => html`
                    <${Card} key=${broker.id} broker=${broker} isController=${broker.id === cluster.controller} isChosen=${String(broker.id) === chosen} isAlone=${isAlone} />`)}
            </div>
            <${Section} title=${isAlone ? 'Settings' : `Settings of broker ${chosen}`}>
                ${!cluster.maySeeSettings ? html`<${Notice}>Seeing the settings needs the right DescribeConfigs on the cluster.<//>` : html`
                    <${Pending} poll=${settings} what="the settings" />
                    ${settings.data && html`<${SettingList} settings=${settings.data.settings} />`}`}
            <//>`}`;
}
