import { session } from '../ui/index.js';
import { Faults } from './faults.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { faults: Faults },
    menu: { label: 'Faults', path: 'faults', shown: () => !!session.info?.faults },
};
