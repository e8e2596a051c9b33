import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Dead letters" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { 'dead-letters': Page },
    menu: { label: 'Dead letters', path: 'dead-letters' },
};
