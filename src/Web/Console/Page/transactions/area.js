import { get } from '../ui/index.js';
import { Transactions } from './transactions.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { transactions: Transactions },
    menu: { label: 'Transactions', path: 'transactions', shown: async signal => (await get('transactions', { limit: 1 }, signal)).total > 0 },
};
