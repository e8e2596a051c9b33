import { Header, html } from '../ui/index.js';

const Page = () => html`<${Header} title="Records" />`;

/** @type {import('../ui/area.js').Area} */
export default {
    routes: { 'topics/:topic': Page, 'topics/:topic/:partition/:offset': Page },
};
