import { Field, Header, html, route, Section, setQuery } from '../ui/index.js';
import { Arrivals } from './arrivals.js';
import { Examples, useAccess } from './examples.js';

export function Connect() {
    const topic = route.query.get('topic') ?? '';
    const poll = useAccess(topic);
    return html`
        <${Header} title="Client examples" facts=${[poll.data?.bootstrap, poll.data?.protocol]}>
            <${Field} inline label="Topic" placeholder="first" value=${topic} onChange=${(/** @type {string} */ topic) => setQuery({ topic })} />
        <//>
        <div class="connect-layout">
            <section aria-label="Code"><${Examples} poll=${poll} /></section>
            <${Section} title="Clients"><${Arrivals} /><//>
        </div>`;
}
