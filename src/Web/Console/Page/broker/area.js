import { Brokers } from './brokers.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { broker: Brokers, 'broker/:id': Brokers },
    menu: { label: 'Broker', path: 'broker' },
};
