import { useRef, useState } from 'preact/hooks';
import { formatBytes } from './format.js';
import { html } from './html.js';
import { InlineError } from './layout.js';

/** The largest body that the API takes. */
const MOST_BYTES = 128 * 2 ** 20;

/**
 * A browser refuses to read a file that has changed since it was chosen. The copy stays what the preview has shown.
 * @param {File} file
 */
async function copyOf(file) {
    if (file.size > MOST_BYTES) throw new Error(`${file.name} is larger than ${formatBytes(MOST_BYTES)}. Split it into smaller files.`);
    const bytes = await file.arrayBuffer().catch(() => null);
    if (!bytes) throw new Error(`${file.name} cannot be read. Choose it again.`);
    return new File([bytes], file.name);
}

/**
 * Chooses a file, and reads it each time. `onChange` first gets undefined, and then a copy in memory if the file can be read.
 * @param {{label: string, onChange: (file: File | undefined) => void}} props
 */
export function FileField({ label, onChange }) {
    const [shown, setShown] = useState(/** @type {{text?: string, error?: Error}} */ ({}));
    const latest = useRef(/** @type {File | null} */ (null));
    const choose = async (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: input }) => {
        const chosen = input.files?.[0];
        if (!chosen) return;
        // The browser reports no change if the input already has the chosen path.
        input.value = '';
        latest.current = chosen;
        setShown({ text: `Reading ${chosen.name}…` });
        onChange(undefined);
        /** @type {{file?: File, error?: Error}} */
        const { file, error } = await copyOf(chosen).then(file => ({ file }), error => ({ error }));
        if (latest.current !== chosen) return;
        setShown({ text: file && `${file.name}, ${formatBytes(file.size)}`, error });
        onChange(file);
    };
    return html`
        <label class="field">
            <small>${label}</small>
            <span class="file">
                <input type="file" onChange=${choose} />
                <span class="button" aria-hidden="true">Choose a file…</span>
                <span aria-live="polite">${shown.text}</span>
            </span>
        </label>
        <${InlineError} error=${shown.error} />`;
}
