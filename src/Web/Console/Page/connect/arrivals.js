import { formatWhen, html, InlineError, Name, path, plural, Status, usePoll } from '../ui/index.js';

/** @import { ListedClient, NewestClientsReply } from '../clients/json.js' */

/** The clients that came last, with what they have done. One that has left stays for as long as the broker remembers it. */
export function Arrivals() {
    /** @type {ReturnType<typeof usePoll<NewestClientsReply>>} */
    const { data, error } = usePoll('overview/clients');
    const clients = data?.clients ?? [];
    return html`
        <${InlineError} error=${error} />
        <ul class="connect-clients" aria-label="Newest clients">
            ${clients.length === 0 && !error && html`<li class="card"><${Status} tone="quiet">Waiting for your client…<//></li>`}
            ${clients.map(client => html`<${Arrival} key=${client.id} client=${client} />`)}
        </ul>
        ${data && data.total > clients.length && html`<a href="#/clients">All ${plural(data.total, 'client')}</a>`}`;
}

/** @param {{client: ListedClient}} props */
function Arrival({ client: { id, clientId, software, host, port, open, lastSeen, topics, trouble } }) {
    const used = topics.filter(topic => topic.written > 0 || topic.read > 0);
    return html`
        <li class="card">
            <p class="connect-client">
                <${Status} tone=${trouble ? 'wait' : open ? 'good' : 'quiet'} />
                <strong><${Name} text=${clientId || 'no client id'} href=${path`#/clients/${id}`} /></strong>
                <small>${open ? 'connected' : `left at ${formatWhen(lastSeen)}`}</small>
            </p>
            <p class="quiet">${software && `${software} `}from ${host}:${port}</p>
            ${used.slice(0, 3).map(({ name, written, read }) => html`
                <p>
                    Has ${[written > 0 && `written ${plural(written, 'record')}`, read > 0 && `read ${plural(read, 'record')}`].filter(Boolean).join(' and ')}
                    ${read > 0 ? ' of ' : ' to '}<${Name} text=${name} href=${path`#/topics/${name}`} />
                </p>`)}
            ${trouble && html`<p class="wait">It ${trouble.summary}. ${trouble.message}</p>`}
        </li>`;
}
