import { get } from '../ui/index.js';
import { DeadLetters } from './deadletters.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { 'dead-letters': DeadLetters },
    menu: {
        label: 'Dead letters',
        path: 'dead-letters',
        shown: async signal => {
            /** @type {import('./json.js').DeadLetterList} */
            const { topics } = await get('dead-letters', {}, signal);
            if (topics.some(topic => topic.waiting > 0)) return true;
            /** @type {import('./json.js').ProbeReply} */
            const { found } = await get('dead-letters', { probe: true }, signal);
            return found;
        },
    },
};
