import { Connect } from './connect.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { connect: Connect },
    menu: { label: 'Examples', path: 'connect' },
};
