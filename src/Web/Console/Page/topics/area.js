import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Topics" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { topics: Page },
    menu: { label: 'Topics', path: 'topics' },
};
