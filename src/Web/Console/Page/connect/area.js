import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Connect" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { connect: Page },
    menu: { label: 'Connect', path: 'connect' },
};
