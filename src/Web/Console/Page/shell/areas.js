import broker from '../broker/area.js';
import clients from '../clients/area.js';
import connect from '../connect/area.js';
import deadletters from '../deadletters/area.js';
import faults from '../faults/area.js';
import groups from '../groups/area.js';
import overview from '../overview/area.js';
import records from '../records/area.js';
import schemas from '../schemas/area.js';
import topics from '../topics/area.js';
import transactions from '../transactions/area.js';

/** In the order of the menu. */
export const areas = [overview, topics, records, groups, clients, transactions, deadletters, schemas, faults, connect, broker];

/** @param {string[]} segments */
export function findPage(segments) {
    for (const area of areas) {
        for (const [pattern, page] of Object.entries(area.routes)) {
            const parts = pattern.split('/').filter(Boolean);
            if (parts.length === segments.length && parts.every((part, index) => part[0] === ':' || part === segments[index])) {
                return { area, page, values: Object.fromEntries(parts.flatMap((part, index) => part[0] === ':' ? [[part.slice(1), segments[index]]] : [])) };
            }
        }
    }
    return undefined;
}
