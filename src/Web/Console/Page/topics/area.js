import { Topics } from './list.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { topics: Topics },
    menu: { label: 'Topics', path: 'topics' },
    links: [{ label: 'New topic', href: '#/topics?new=true', needs: 'createTopics' }],
};
