import { TopicPage } from '../topics/topic.js';
import { html, may, Notice } from '../ui/index.js';
import { Records } from './list.js';
import { readView } from './view.js';

/** @param {{topic: string, partition?: string, offset?: string}} props */
function Page({ topic, partition, offset }) {
    const place = offset === undefined ? null : { partition, offset };
    const records = (/** @type {import('../topics/json.js').TopicDetails | undefined} */ details) => {
        if (details && !details.may.read && !details.may.write) {
            return html`<${Notice}>Seeing the records needs the right Read on this topic.<//>`;
        }
        return html`<${Records} view=${readView(topic)} place=${place} maySend=${details?.may.write ?? may('writeRecords')} />`;
    };
    return html`<${TopicPage} topic=${topic} records=${records} />`;
}

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { 'topics/:topic': Page, 'topics/:topic/:partition/:offset': Page },
};
