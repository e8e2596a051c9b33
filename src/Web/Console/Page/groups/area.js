import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Groups" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { groups: Page, 'groups/:group': Page },
    menu: { label: 'Groups', path: 'groups' },
};
