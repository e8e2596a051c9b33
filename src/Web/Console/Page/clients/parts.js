// What the pages of clients and requests share.
import { formatClock, formatCount, formatDuration, formatWhen, go, html, Name, Notice, path, Status, Tabs } from '../ui/index.js';

/** @import { ListedClient, RequestReport, MissingBroker, WaitReport } from './json.js' */

/** @param {ListedClient | RequestReport} client */
export const nameOf = client => client.clientId || `no id (${client.host})`;

/** @param {ListedClient | RequestReport} client */
export const userOf = client => client.user === 'User:ANONYMOUS' ? '' : client.user.replace(/^User:/, '');

/** `Produce to orders` @param {RequestReport | WaitReport} request */
export function describe({ api = 'Next request', topic, group }) {
    const word = api === 'Produce' ? 'to' : api.endsWith('Fetch') && api !== 'OffsetFetch' ? 'from' : 'for';
    return topic ? `${api} ${word} ${topic}` : group ? `${api} in ${group}` : api;
}

/** The newest first. @param {RequestReport} one @param {RequestReport} other */
export const byFirstTime = (one, other) => other.firstAt - one.firstAt || describe(one).localeCompare(describe(other));

/** `describe` with links. @param {{request: RequestReport | WaitReport}} props */
export function Subject({ request }) {
    const name = request.topic ?? request.group, text = describe(request);
    return !name ? text : html`${text.slice(0, -name.length)}<a href=${request.topic ? path`#/topics/${name}` : path`#/groups/${name}`}>${name}</a>`;
}

/** @param {{name?: string}} props */
export const Setting = ({ name }) => name ? html` <code class="tag clients-setting" title="The setting that decides">${name}</code>` : null;

/** A client's state in one line. @param {{client: ListedClient}} props */
export function State({ client: { trouble, wait, open, lastSeen } }) {
    if (trouble) return html`<span title=${trouble.message}><${Status} tone=${trouble.waiting ? 'wait' : 'bad'}>${trouble.summary}<//></span>`;
    if (wait && !wait.routine) return html`<span title=${wait.message}><${Status} tone="wait">${wait.message}<//></span>`;
    return !open ? html`<${Status} tone="quiet">closed at ${formatWhen(lastSeen)}<//>`
        : html`<${Status} tone="good">${wait?.reason === 'records' ? 'waits for records' : 'connected'}<//>`;
}

/** @param {{wait: WaitReport}} props */
export function WaitNotice({ wait }) {
    // A healthy consumer fetches again twice a second, and those times would only flicker.
    const isBrief = wait.leftMs !== undefined && wait.waitedMs + wait.leftMs < 1500 && !wait.fault;
    const hasOwnTime = !isBrief && !['transaction', 'delay', 'uncommitted'].includes(wait.reason);
    return html`
        <${Notice} tone=${wait.routine ? 'good' : 'wait'}>
            <strong><${Subject} request=${wait} /></strong>
            ${hasOwnTime && html` · <span class="clients-waited">waiting for ${formatDuration(wait.waitedMs)}</span>`}
            ${wait.leftMs !== undefined && (!isBrief || wait.reason === 'delay') && html` · ${formatDuration(wait.leftMs)} left`}
            <p>
                ${wait.message}<${Setting} name=${wait.setting} />
                ${wait.fault && html` <a href="#/faults">Show faults</a>`}
                ${wait.reason === 'transaction' && html` <a href="#/transactions">Show transactions</a>`}
            </p>
        <//>`;
}

/** @param {{brokers?: MissingBroker[]}} props */
export const Missing = ({ brokers = [] }) => brokers.map(({ broker, reason }) => html`
    <${Notice} tone="wait">The clients of broker ${broker} are missing. ${reason}<//>`);

/** @param {{value: string}} props */
export const Views = ({ value }) => html`
    <${Tabs} label="Views" value=${value} onChange=${(/** @type {string} */ id) => go(`#/${id}`)}
        tabs=${[{ id: 'clients', label: 'Clients' }, { id: 'requests', label: 'Requests' }, { id: 'requests?failed', label: 'Failures' }]} />`;

/** Requests as a list whose sentences wrap. @param {{requests: RequestReport[], withClient?: boolean, label: string}} props */
export function RequestList({ requests, withClient, label }) {
    const hasBrokers = requests.some(request => request.broker !== requests[0].broker);
    return html`
        <ul class="clients-requests" aria-label=${label}>
            <li class="clients-head" aria-hidden="true">
                <span>Last</span><span>Request</span><span>Result</span><span class="number">Count</span><span class="number">Took</span>
            </li>
            ${requests.map(request => html`
                <li>
                    <time class="quiet mono" title=${formatWhen(request.lastAt)}>${formatClock(request.lastAt)}</time>
                    <div class="clients-subject">
                        ${withClient && html`<${Name} text=${nameOf(request)} href=${path`#/clients/${request.client}`} />`}
                        <span>
                            <${Subject} request=${request} />
                            ${request.partitions.length > 0 && html`<span class="quiet"> · ${request.partitions.length > 1 ? 'partitions' : 'partition'} ${request.partitions.join(', ')}</span>`}
                            ${hasBrokers && html`<span class="quiet"> · broker ${request.broker}</span>`}
                        </span>
                    </div>
                    <div class="clients-outcome">
                        <${Status} tone=${request.failed ? 'bad' : request.error ? 'quiet' : request.reason ? 'wait' : 'good'}>${outcomeOf(request)}<//>
                        ${request.message && html` <span>${request.message}</span>`}<${Setting} name=${request.setting} />
                    </div>
                    <span class="number">${request.count > 1 && `× ${formatCount(request.count)}`}</span>
                    <span class="number quiet">${request.version >= 0 && (request.durationMs < 1 ? '< 1 ms' : formatDuration(request.durationMs))}</span>
                </li>`)}
        </ul>`;
}

/** @param {RequestReport} request */
const outcomeOf = ({ error, failed, reason, version }) =>
    error ?? (version < 0 ? 'Closed' : failed ? 'No response' : reason === 'quota' ? 'Throttled' : reason ? 'Slow' : 'OK');
