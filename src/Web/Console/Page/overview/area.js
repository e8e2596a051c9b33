import { Overview } from './overview.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { '': Overview },
    menu: { label: 'Overview', path: '' },
    links: [{ label: 'First steps', href: '#/?start=true' }],
};
