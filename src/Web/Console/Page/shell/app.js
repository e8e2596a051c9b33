import { render } from 'preact';
import {
    Empty, focusContent, Header, html, InlineError, LateOutcomes, Notice, redraw, route, session, setting, useErrorBoundary, useLayoutEffect,
    usePoll, useRef, useState,
} from '../ui/index.js';
import { findPage } from './areas.js';
import { Banners, Footnotes } from './banners.js';
import { TopBar } from './topbar.js';

export function start() {
    render(html`<${App} />`, document.body);
}

function App() {
    const [, setVersion] = useState(0);
    useLayoutEffect(() => addEventListener('redraw', () => setVersion(version => version + 1)), []);
    const info = usePoll('', {}, { every: 2000, quiet: true });
    session.info = info.data ?? session.info;
    document.documentElement.style.colorScheme = setting('theme', '');
    return html`
        <button type="button" class="skip" onClick=${focusContent}>Skip to content</button>
        <${TopBar} />
        <${Banners} />
        <${LateOutcomes} />
        <${Main} key=${JSON.stringify(route.segments.slice(0, 2))} error=${info.error} />
        <${Footnotes} />`;
}

/** @param {{error?: Error}} props */
function Main({ error }) {
    const main = useRef(/** @type {HTMLElement | null} */ (null));
    const [failure, retry] = useErrorBoundary(reportError);
    useLayoutEffect(() => {
        main.current?.scrollTo(0, route.kept.get('scroll') ?? 0);
        if (document.activeElement?.matches('body, nav a')) focusContent();
    }, []);
    const { page = NotFound, values } = findPage(route.segments) ?? {};
    return html`
        <main ref=${main} tabindex="-1" onScroll=${() => route.kept.set('scroll', main.current?.scrollTop)}>
            ${failure ? html`<${Notice} tone="bad">This page failed: ${String(failure)} <button onClick=${() => (retry(), redraw())}>Try again</button><//>`
            : session.info ? html`<${page} ...${values} />` : html`<${InlineError} error=${error} />`}
        </main>`;
}

const NotFound = () => html`
    <${Header} title="No such page" />
    <${Empty} title="The console has no page at this address" action=${html`<a href="#/">Go to the overview</a>`} />`;
