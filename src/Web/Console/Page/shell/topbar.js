import {
    browserZone, Button, Code, curlLine, currentCommands, Dialog, Facts, Field, formatDateTime, formatOffset, html, mayWrite,
    PhoneMenu, redraw, route, session, setSetting, setting, shownRequests, useCommands, useLayoutEffect, useRepeat, useState, zone,
} from '../ui/index.js';
import { areas, findPage } from './areas.js';
import { Palette } from './palette.js';

/** @typedef {{onClose: () => void}} DialogProps */

const MENU_POLL_MS = 2000;
const PALETTE_KEY = /Mac|iP/.test(navigator.platform) ? '⌘ K' : 'Ctrl K';

const darkSystem = matchMedia('(prefers-color-scheme: dark)');
darkSystem.addEventListener('change', redraw);

export function TopBar() {
    const [dialog, setDialog] = useState(/** @type {{view: import('preact').ComponentType<any>} | null} */ (null));
    const opener = (/** @type {import('preact').ComponentType<any>} */ view) => () => setDialog({ view });
    const menu = useMenu();
    const current = findPage(route.segments)?.area.menu?.path ?? route.segments[0];
    const systemTheme = darkSystem.matches ? 'dark' : 'light';
    const otherTheme = (setting('theme', '') || systemTheme) === 'dark' ? 'light' : 'dark';
    // Choosing the system's theme follows the system again.
    const switchTheme = () => setSetting('theme', otherTheme === systemTheme ? '' : otherTheme);
    useCommands([
        { key: '?', label: 'Show all keys', run: opener(Keys) },
        { label: `Switch to the ${otherTheme} theme`, run: switchTheme },
        { label: 'Change the time zone', run: opener(Preferences) },
        { label: 'Show this page as curl', run: opener(Requests) },
    ]);
    useLayoutEffect(() => addEventListener('keydown', event => {
        if (event.key?.toLowerCase() !== 'k' || !(event.ctrlKey || event.metaKey) || event.altKey || event.shiftKey) return;
        event.preventDefault();
        if (!document.querySelector('dialog[open]')) setDialog({ view: Palette });
    }), []);
    return html`
        <header class="topbar">
            <a class="brand" aria-label="Compat" href="#/" title=${`Compat ${session.info?.version ?? ''}`}><img src="icon.svg" alt="" width="18" height="18" /><span>Compat</span></a>
            <${PhoneMenu} key=${route.segments.join('/')} label="Menu">
                <nav aria-label="Pages">
                    ${menu.map(({ label, path }) => html`
                        <a key=${path} href="#/${path}" aria-current=${path === current ? 'page' : undefined}>${label}</a>`)}
                </nav>
            <//>
            <div class="tools">
                ${session.info && !mayWrite() && html`<span class="tag">Read-only</span>`}
                ${session.info?.user && html`<span class="user" title="Logged in as ${session.info.user}">${session.info.user}</span>`}
                <button type="button" class="search" onClick=${opener(Palette)}>Find…<kbd>${PALETTE_KEY}</kbd></button>
                <${Button} kind="plain" title="Show this page as curl" onClick=${opener(Requests)}>curl<//>
                <${Button} kind="plain" title="Time zone: ${zone()}" onClick=${opener(Preferences)}>UTC${formatOffset(Date.now()).replace('+00:00', '')}<//>
                <${Button} kind="plain" aria-label="Switch to the ${otherTheme} theme" title="Switch the theme" onClick=${switchTheme}><i class="theme" /><//>
                <${Button} kind="plain" id="keys" aria-label="Show all keys" title="Show all keys" onClick=${opener(Keys)}>?<//>
            </div>
        </header>
        ${dialog && html`<${dialog.view} menu=${menu} onClose=${() => setDialog(null)} />`}`;
}

/** The menu entries that apply, and that of the current page. */
function useMenu() {
    const entries = areas.flatMap(area => area.menu ?? []);
    const [applying, setApplying] = useState('');
    useRepeat(session.info ? async signal => {
        const answers = await Promise.allSettled(entries.map(async entry => await entry.shown?.(signal) && entry.path));
        if (!session.goneSince) setApplying(answers.map(answer => answer.status === 'fulfilled' && answer.value || '').join('/'));
    } : null, [], MENU_POLL_MS);
    return entries.filter(({ shown, path }) => !shown || path === route.segments[0] || applying.split('/').includes(path));
}

/** @param {DialogProps} props */
const Requests = ({ onClose }) => html`
    <${Dialog} title="This page as curl" onClose=${onClose}>
        <div class="commands">${[...shownRequests.size > 0 ? shownRequests : ['']].map(path => html`<${Code} label="curl" text=${curlLine({ path })} />`)}</div>
    <//>`;

/** @param {DialogProps} props */
function Preferences({ onClose }) {
    const zones = [{ value: '', label: `This browser's (${browserZone})` }, ...new Set(['UTC', ...Intl.supportedValuesOf('timeZone')])];
    const themes = [{ value: '', label: "The system's" }, { value: 'light', label: 'Light' }, { value: 'dark', label: 'Dark' }];
    const bind = (/** @type {string} */ name) => ({ value: setting(name, ''), onChange: (/** @type {string} */ value) => setSetting(name, value) });
    return html`
        <${Dialog} title="Preferences" kind="small" onClose=${onClose}>
            <div class="stack">
                <${Field} label="Time zone" options=${zones} ...${bind('zone')} hint="Now: ${formatDateTime(Date.now()).slice(0, 16)} ${formatOffset(Date.now())}" />
                <${Field} label="Theme" options=${themes} ...${bind('theme')} />
            </div>
        <//>`;
}

/** @param {DialogProps} props */
function Keys({ onClose }) {
    const keys = new Map([
        [PALETTE_KEY, 'Go to a topic, group, client or action'], ['/', 'Filter'], ['j', 'Next row'], ['k', 'Previous row'], ['Home', 'First row'],
        ['End', 'Last row'], ['Enter', 'Open the row'], ['Escape', 'Back'],
        ...currentCommands().flatMap(({ key, label }) => key && label ? [/** @type {const} */ ([key, label])] : []),
    ]);
    return html`
        <${Dialog} title="Keys on this page" kind="small" onClose=${onClose}>
            <${Facts} items=${[...keys].map(([key, label]) => [html`<kbd>${key.replace('Escape', 'Esc')}</kbd>`, label])} />
        <//>`;
}
