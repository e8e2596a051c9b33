import { Button, Filter, formatDateTime, formatOffset, get, html, PhoneMenu, route, setQuery, useMemo } from '../ui/index.js';
import { goLive, NOWHERE, recordsPath } from './view.js';

const MOST_LISTED_PARTITIONS = 1000;

/** @param {{label: string, value: string, options: string[][], onChange: (value: string) => void}} props */
const Choice = ({ label, value, options, onChange }) => html`
    <select aria-label=${label} value=${value} onInput=${(/** @type {{currentTarget: HTMLSelectElement}} */ event) => onChange(event.currentTarget.value)}>
        ${useMemo(() => options.map(([value, text]) => html`<option value=${value}>${text}</option>`), [options.join()])}
    </select>`;

/** @param {import('./view.js').View} view */
function timeLabelOf({ time, range }) {
    const toSeconds = (/** @type {number} */ ms) => formatDateTime(ms).slice(0, 19);
    if (range) return range.map(toSeconds).join(' to ');
    return time === undefined ? 'Go to time…' : `At ${toSeconds(time)} ${formatOffset(time)}`;
}

/** @param {{view: import('./view.js').View, partitionCount: number, maySend: boolean, onDialog: (name: string) => void, onError: (error: Error) => void}} props */
export function Toolbar({ view, partitionCount, maySend, onDialog, onError }) {
    const { scope } = view;
    const partitions = new Set(Array.from({ length: Math.min(partitionCount, MOST_LISTED_PARTITIONS) }, (_, index) => String(index)));
    if (scope.partition) partitions.add(scope.partition);
    const fromNowOn = () => view.since ? setQuery({ since: null })
        : get(recordsPath(view.topic), { limit: 1 }).then(page => setQuery({ ...NOWHERE, order: view.isOldest && 'oldest', live: null, since: page.before }), onError);
    const changed = [scope.partition, scope.latest || scope.committed, view.isOldest, view.isPast || !view.isLive, view.since, view.range]
        .filter(Boolean).length;
    return html`
        <div class="toolbar records-tools">
            <${Filter} label="Search records" placeholder="Search: word, key:42, status=failed, total>10" value=${route.query.get('q') ?? ''}
                onChange=${(/** @type {string} */ q) => setQuery({ q })} />
            <${PhoneMenu} label=${changed > 0 ? `Options (${changed})` : 'Options'}>
                ${(partitionCount !== 1 || scope.partition) && html`
                    <${Choice} label="Partition" value=${scope.partition} options=${[['', 'All partitions'], ...[...partitions].map(number => [number, `Partition ${number}`])]}
                        onChange=${(/** @type {string} */ partition) => setQuery({ partition, after: null, from: null, order: view.isOldest && 'oldest' })} />`}
                <${Choice} label="Records shown" value=${scope.latest ? 'latest' : scope.committed ? 'committed' : ''}
                    options=${[['', 'All records'], ['committed', 'Committed only'], ['latest', 'Latest per key']]}
                    onChange=${(/** @type {string} */ kind) => setQuery({ latest: kind === 'latest', committed: kind === 'committed', after: null })} />
                ${!scope.latest && html`
                    <${Choice} label="Order" value=${view.order} options=${[['newest', 'Newest first'], ['oldest', 'Oldest first']]}
                        onChange=${(/** @type {string} */ order) => setQuery({ order: (order === 'oldest' || route.query.has('from')) && order, after: null })} />`}
                <${Button} shortcut="g" pressed=${view.isPast || !!view.range} onClick=${() => onDialog('go')}>
                    ${timeLabelOf(view)}
                <//>
                ${view.range && html`<${Button} onClick=${() => setQuery({ ...NOWHERE, order: null })}>All times<//>`}
                <${Button} shortcut="l" pressed=${view.isLive} class="records-live" onClick=${() => view.isLive ? setQuery({ live: 'false' }) : view.isPast && !view.isOldest ? goLive() : setQuery({ live: null })}>Live<//>
                <${Button} shortcut="f" pressed=${view.since !== ''} onClick=${fromNowOn}>From now on<//>
                ${maySend && html`<${Button} shortcut="n" kind="primary" onClick=${() => onDialog('new')}>New record<//>`}
            <//>
        </div>`;
}
