import { get } from '../ui/index.js';
import { DeadLetters } from './deadletters.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { 'dead-letters': DeadLetters },
    menu: {
        label: 'Dead letters',
        path: 'dead-letters',
        shown: async signal => (await get('dead-letters', {}, signal)).topics.some((/** @type {{waiting: number}} */ topic) => topic.waiting > 0),
    },
};
