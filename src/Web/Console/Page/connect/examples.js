import { Code, CopyButton, Field, html, Notice, Pending, route, setQuery, setSetting, setting, Tabs, usePoll } from '../ui/index.js';

/** @import { ConnectReply } from './json.js' */

/**
 * How clients reach the listener that the address names, with programs for a topic.
 * @param {string} topic
 * @returns {ReturnType<typeof usePoll<ConnectReply>>}
 */
export const useAccess = topic => usePoll('connect', { topic, listener: route.query.get('listener'), mechanism: route.query.get('mechanism') }, { every: 0 });

/**
 * The example programs, one language at a time.
 * @param {{poll: ReturnType<typeof useAccess>}} props
 */
export function Examples({ poll }) {
    const access = poll.data;
    if (!access) return html`<${Pending} poll=${poll} what="the examples" />`;
    const chosen = route.query.get('language') ?? setting('language', '');
    const example = access.examples.find(each => each.id === chosen) ?? access.examples[0];
    const choose = (/** @type {string} */ language) => {
        setSetting('language', language);
        setQuery({ language });
    };
    return html`
        <${Tabs} label="Language" value=${example.id} onChange=${choose} tabs=${access.examples.map(({ id, language }) => ({ id, label: language }))} />
        ${(access.listeners.length > 1 || access.mechanisms.length > 1) && html`
            <div class="toolbar">
                ${access.listeners.length > 1 && html`
                    <${Field} inline label="Listener" value=${access.listener} onChange=${(/** @type {string} */ listener) => setQuery({ listener, mechanism: null })}
                        options=${access.listeners.map(({ name, address }) => ({ value: name, label: `${address} (${name})` }))} />`}
                ${access.mechanisms.length > 1 && html`
                    <${Field} inline label="Login" value=${access.mechanism} options=${access.mechanisms} onChange=${(/** @type {string} */ mechanism) => setQuery({ mechanism })} />`}
            </div>`}
        ${access.notes.map(note => html`<${Notice}>${note}<//>`)}
        <div class="connect-steps" role="tabpanel" aria-label=${example.language}>
            <span>Install</span>
            <${Code} label="Install" text=${example.install} />
            <span>Save as</span>
            <div class="connect-file" role="group" aria-label="Program">
                <div class="toolbar"><code class="grow">${example.file}</code><${CopyButton} text=${example.text} what=${example.file} shortcut="c" /></div>
                <pre key=${example.id} tabindex="0">${example.text}</pre>
            </div>
            ${example.variables.length > 0 && html`
                <span>Set</span>
                <p class="connect-variables">${example.variables.map((name, index) => html`${index > 0 && ', '}<code>${name}</code>`)} in the environment.</p>`}
            <span>Run</span>
            <${Code} label="Run" text=${example.run} />
        </div>`;
}
