import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Clients" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { clients: Page, 'clients/:client': Page, requests: Page },
    menu: { label: 'Clients', path: 'clients' },
};
