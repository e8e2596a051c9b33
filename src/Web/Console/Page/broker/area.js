import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Broker" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { broker: Page },
    menu: { label: 'Broker', path: 'broker' },
};
