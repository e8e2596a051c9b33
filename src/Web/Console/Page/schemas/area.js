import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Schemas" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { schemas: Page },
    menu: { label: 'Schemas', path: 'schemas' },
};
