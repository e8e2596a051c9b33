import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Overview" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { '': Page },
    menu: { label: 'Overview', path: '' },
};
