import { Empty, Field, Filter, formatCount, html, mayWrite, route, setQuery, useState } from '../ui/index.js';

/** @import { Setting } from './json.js' */

const FIRST_ROWS = 100;

const SOURCES = { topic: 'set for this topic', broker: 'set for this broker', cluster: 'set for all brokers', start: 'set at the start', default: 'default' };

/** @param {Setting} setting */
function valueOf({ value, readable, secret, source }) {
    if (secret) return html`<span class="quiet">${source === 'default' ? 'not set' : 'hidden'}</span>`;
    if (!value) return html`<span class="quiet">${value === null ? 'not set' : 'empty'}</span>`;
    return html`<code>${value}</code>${readable && html` <span class="topics-readable">= ${readable}</span>`}`;
}

/** @param {Setting} setting */
const sourceOf = ({ source, from, origin, inherited }) =>
    `${SOURCES[source]}${from && source !== 'default' ? ` as ${from}` : ''}${origin ? `: ${origin}` : ''}${inherited ? `; the broker has ${inherited}` : ''}`;

/**
 * The settings of a topic or a broker, with a filter. Those that somebody has set come first.
 * @param {{settings: Setting[], onChange?: (setting: Setting) => void}} props
 */
export function SettingList({ settings, onChange }) {
    const filter = route.query.get('setting') ?? '', onlySet = route.query.has('set');
    const [most, setMost] = useState(FIRST_ROWS);

    // A row keeps its place when its setting is changed.
    const [places] = useState(() => new Map(settings.map(({ name, source, withoutEffect }) => [name, source === 'topic' ? 0 : source !== 'default' ? 1 : withoutEffect ? 3 : 2])));
    const words = filter.toLowerCase().split(' ');
    const has = (/** @type {string} */ text) => words.every(word => text.toLowerCase().includes(word));
    const rank = (/** @type {Setting} */ setting) => (has(setting.name) ? 0 : 4) + (places.get(setting.name) ?? 0);
    const shown = settings.filter(setting => (!onlySet || setting.source !== 'default') && has(`${setting.name} ${setting.description}`)).sort((a, b) => rank(a) - rank(b));
    const change = mayWrite() && onChange;
    return html`
        <div class="toolbar">
            <${Filter} value=${filter} label="Filter settings" onChange=${(/** @type {string} */ setting) => setQuery({ setting })} />
            <${Field} label="Hide defaults" value=${onlySet} onChange=${(/** @type {boolean} */ set) => setQuery({ set })} />
        </div>
        ${shown.length === 0 ? html`<${Empty} title="No setting matches">The filter looks at names and descriptions.<//>` : html`
            <div class="topics-settings" role="table" aria-label="Settings">
                ${shown.slice(0, most).map(setting => html`
                    <div role="row" key=${setting.name} class=${setting.source === 'default' ? undefined : 'is-set'}>
                        <code role="rowheader">${setting.name}</code>
                        <div role="cell"><div>${valueOf(setting)}</div><small>${sourceOf(setting)}</small></div>
                        <div role="cell" class="quiet">${setting.description}${setting.withoutEffect && html` <em>No effect here: ${setting.withoutEffect}.</em>`}</div>
                        ${change && html`<div role="cell"><button type="button" aria-label=${`Change ${setting.name}`} onClick=${() => change(setting)}>Change…</button></div>`}
                    </div>`)}
            </div>`}
        ${shown.length > most && html`<div><button type="button" onClick=${() => setMost(Infinity)}>Show the other ${formatCount(shown.length - most)}</button></div>`}`;
}
