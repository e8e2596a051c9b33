import { session } from '../ui/index.js';
import { Schema, Schemas } from './schemas.js';

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { schemas: Schemas, 'schemas/:subject': Schema },
    menu: { label: 'Schemas', path: 'schemas', shown: () => !!session.info?.registry },
};
