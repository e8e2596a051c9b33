import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Transactions" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { transactions: Page },
    menu: { label: 'Transactions', path: 'transactions' },
};
