import { Client } from './client.js';
import { Clients, Requests } from './lists.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { clients: Clients, 'clients/:client': Client, requests: Requests },
    menu: { label: 'Clients', path: 'clients' },
    links: [{ label: 'Requests', href: '#/requests' }, { label: 'Failed requests', href: '#/requests?failed' }],
};
