import { Header, html, session } from '../ui/index.js';

const Page = () => html`<${Header} title="Faults" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { faults: Page },
    menu: { label: 'Faults', path: 'faults', shown: () => !!session.info?.faults },
};
