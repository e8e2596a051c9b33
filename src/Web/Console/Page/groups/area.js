import { Group } from './group.js';
import { Groups } from './list.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { groups: Groups, 'groups/:group': Group },
    menu: { label: 'Groups', path: 'groups' },
};
