import { TopicPage } from '../topics/topic.js';
import { html } from '../ui/index.js';
import { Records } from './list.js';
import { readView } from './view.js';

/** @param {{topic: string, partition?: string, offset?: string}} props */
const Page = ({ topic, partition, offset }) => html`
    <${TopicPage} topic=${topic}><${Records} view=${readView(topic)} place=${offset === undefined ? null : { partition, offset }} /><//>`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { 'topics/:topic': Page, 'topics/:topic/:partition/:offset': Page },
};
