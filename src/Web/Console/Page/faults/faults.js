import { ActionDialog, Button, Empty, formatCount, Header, html, may, path, Pending, route, session, setQuery, Status, usePoll, useState } from '../ui/index.js';
import { NewFault } from './form.js';

/** @import { FaultEntry } from './json.js' */
/** @import { ClientListReply, RequestListReply, RequestReport } from '../clients/json.js' */
/** @typedef {Pick<RequestReport, 'client' | 'clientId' | 'host' | 'fault'>} Victim */

export function Faults() {
    const isAllowed = session.info?.faults !== false;
    const poll = usePoll(isAllowed ? 'faults' : null);
    /** @type {FaultEntry[] | undefined} */
    const faults = poll.data;
    /** @type {ReturnType<typeof usePoll<RequestListReply>>} */
    const requests = usePoll(faults?.some(fault => fault.hits > 0) ? 'requests' : null, { faulted: true, limit: 1000 }, { every: 1000 });
    /** @type {ReturnType<typeof usePoll<ClientListReply>>} */
    const clients = usePoll(faults?.some(fault => fault.hits > 0) ? 'clients' : null, {}, { every: 1000, quiet: true });
    const [ending, setEnding] = useState(/** @type {import('../ui/api.js').ApiRequest | null} */ (null));
    if (!isAllowed) {
        return html`
            <${Header} title="Faults" />
            <${Empty} title="Faults are not available">They need a broker that was started with <code>faults.enable=true</code>, and the right Describe on the cluster.<//>`;
    }

    /** @type {Victim[]} */
    const victims = [...requests.data?.requests ?? [], ...(clients.data?.clients ?? []).map(each => ({ ...each, client: each.id, fault: each.wait?.fault }))];
    const add = may('alterCluster') && html`<${Button} write kind="primary" shortcut="n" onClick=${() => setQuery({ new: true })}>New fault…<//>`;
    const end = (/** @type {FaultEntry} */ fault) => setEnding({
        method: 'DELETE', path: `faults/${fault.id}`,
        // The lists of separate brokers may use one id for different faults.
        query: { broker: faults?.some(other => other !== fault && other.id === fault.id) && fault.brokers?.[0] },
    });
    return html`
        <${Header} title="Faults" facts=${['make requests fail on purpose, to see what clients do']}>
            ${faults && faults.length > 1 && may('alterCluster') && html`<${Button} write onClick=${() => setEnding({ method: 'DELETE', path: 'faults' })}>End all…<//>`}
            ${add}
        <//>
        <${Pending} poll=${poll} what="the faults" />
        ${faults?.length === 0 && html`<${Empty} title="No faults">A fault answers requests with an error, delays, holds or drops them, or breaks their connection.<//>`}
        ${faults && faults.length > 0 && html`
            <ul class="faults-list" aria-label="Faults">
                ${faults.map(fault => html`<${Line} key=${`${fault.id} ${fault.description}`} fault=${fault} victims=${victims} onEnd=${() => end(fault)} />`)}
            </ul>`}
        ${route.query.has('new') && html`<${NewFault} onClose=${() => setQuery({ new: null, client: null, topic: null })} />`}
        ${ending && html`<${ActionDialog} title=${ending.path === 'faults' ? 'End all faults' : 'End the fault'} verb="End" request=${ending} onClose=${() => setEnding(null)} />`}`;
}

/** @param {{fault: FaultEntry, victims: Victim[], onEnd: () => void}} props */
function Line({ fault, victims, onEnd }) {
    const hit = [...new Map(victims.filter(victim => victim.fault === fault.id).map(victim => [victim.client, victim])).values()]
        .sort((one, other) => one.client.localeCompare(other.client)).slice(0, 5);
    const most = fault.times && fault.times * (fault.brokers?.length ?? 1);
    return html`
        <li>
            <${Status} tone=${fault.active ? 'wait' : 'quiet'}>${fault.active ? 'On' : 'Used up'}<//>
            <div>
                <p><strong>Fault ${fault.id}</strong> ${fault.description}.</p>
                <p class="quiet">
                    hit ${formatCount(fault.hits)}${most ? ` of ${formatCount(most)}` : fault.hits === 1 ? ' request' : ' requests'}
                    ${fault.brokers && ` · on ${fault.brokers.length === 1 ? 'broker' : 'brokers'} ${fault.brokers.join(', ')}`}
                    ${hit.map(victim => html` · <a href=${path`#/clients/${victim.client}`}>${victim.clientId || victim.host}</a>`)}
                </p>
            </div>
            <button type="button" hidden=${!may('alterCluster')} aria-label=${`End fault ${fault.id}`} onClick=${onEnd}>${fault.active ? 'End…' : 'Remove…'}</button>
        </li>`;
}
