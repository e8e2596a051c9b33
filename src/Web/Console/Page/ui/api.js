import { redraw } from './html.js';
import { withQuery } from './router.js';

/** @import { Query } from './router.js' */
/** @typedef {{method?: string, path: string, query?: Query, body?: unknown}} ApiRequest `path` is below `api/v1/`. `body` is sent as JSON; a Blob as NDJSON. */
/** @import { ErrorReply, IndexReply } from './json.js' */

const READ_TIMEOUT_MS = 15_000;

/** `info` is the answer of `GET api/v1/`. `goneSince` is the time of the first request that the broker did not answer, or 0. */
export const session = { info: /** @type {IndexReply | undefined} */ (undefined), goneSince: 0 };

export const mayWrite = () => session.info?.access === 'write';

/** Whether the user has a right on any resource. @param {keyof import('./json.js').CallerRights} right */
export const may = right => session.info?.may[right] === true;

/** A refusal by the broker. The status is 0 if the broker did not answer. */
export class ApiError extends Error {
    /**
     * @param {number} status
     * @param {ErrorReply} body
     */
    constructor(status, body) {
        super(body.message);
        this.status = status;
        this.code = body.error;
        this.setting = body.setting;
    }
}

/**
 * The full address of an API path, also for download links. It has no credentials, which `fetch` would refuse.
 * @param {string} path
 * @param {Query} [query]
 */
export const apiUrl = (path, query) => `${location.origin}${location.pathname.replace(/[^/]*$/, '')}api/v1/${protectNames(withQuery(path, query))}`;

/**
 * Moves the names that a proxy or the browser would rewrite from the path to the query. nginx decodes slashes and resolves dots.
 * @param {string} address
 */
function protectNames(address) {
    const [path, ...query] = address.split('?');
    const isFragile = (/** @type {string} */ segment) => /%(2F|5C|00)|^(\.\.?|-)$/i.test(segment);
    const segments = path.split('/');
    const moved = segments.filter(isFragile).map(segment => `segment=${segment}`);
    if (moved.length === 0) return address;
    return `${segments.map(segment => isFragile(segment) ? '-' : segment).join('/')}?${[...moved, ...query].join('&')}`;
}

/** @param {unknown} body */
export const contentType = body => body instanceof Blob ? 'application/x-ndjson' : 'application/json';

/**
 * Sends a request and returns the successful response, for bytes or text.
 * @param {ApiRequest} request
 * @param {AbortSignal} [signal]
 */
export async function fetchApi({ method = 'GET', path, query, body }, signal) {
    const isRead = method === 'GET', start = Date.now();
    const timeout = new AbortController();
    const timer = isRead ? setTimeout(() => timeout.abort(), READ_TIMEOUT_MS) : undefined;
    const response = await fetch(apiUrl(path, query), {
        method,
        headers: isRead ? {} : { 'Content-Type': contentType(body) },
        body: body instanceof Blob ? body : JSON.stringify(body),
        cache: 'no-store',
        signal: signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal,
    }).catch(() => undefined);
    clearTimeout(timer);
    signal?.throwIfAborted();
    const refusal = response?.ok === false ? await response.json().catch(() => undefined) : undefined;
    // A proxy answers for a missing broker with a page of its own.
    const isGone = !response || (response.status >= 500 && !refusal?.message);
    if (isGone !== session.goneSince > 0) {
        session.goneSince = isGone ? start : 0;
        redraw();
    }
    if (isGone) throw new ApiError(0, { message: `The broker does not answer.${isRead ? '' : ' The request may or may not have taken effect.'}` });
    if (!response.ok) throw new ApiError(response.status, refusal?.message ? refusal : { message: `The request failed with status ${response.status}.` });
    return response;
}

/**
 * Parses JSON. An integer beyond 2^53 becomes a string with its exact digits.
 * @param {string} text
 */
export function parseJson(text) {
    /** @type {(key: string, value: unknown, context?: {source?: string}) => unknown} */
    const keepDigits = (_, value, context) => Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source ?? value : value;
    return text ? JSON.parse(text, /[:,[]-?\d{16}/.test(text) ? keepDigits : undefined) : undefined;
}

/**
 * Sends a request and returns its JSON. It throws an `ApiError`.
 * @param {ApiRequest} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export const send = async (request, signal) => parseJson(await (await fetchApi(request, signal)).text());

/**
 * @param {string} path
 * @param {Query} [query]
 * @param {AbortSignal} [signal]
 */
export const get = (path, query, signal) => send({ path, query }, signal);

/**
 * One argument for dash, bash and zsh. `ShellQuoting.cs` explains the rules.
 * @param {string} word
 */
export function shellQuote(word) {
    if (/^(?!=)[\w@%+=:,./-]+$/.test(word)) return word;
    const body = word.replace(/(?<!\n)\n+$/, ''), end = word.slice(body.length);
    if (!/[\p{Cc}\p{Cf}]/u.test(body)) return `'${word.replaceAll("'", "'\\''")}'`;
    const octal = (/** @type {number} */ byte) => `\\${byte.toString(8).padStart(3, '0')}`;
    const format = body.replace(/^-|[\p{Cc}\p{Cf}\\%'"!]/gu, character => [...new TextEncoder().encode(character)].map(octal).join(''));
    return `"$(printf '${format}')"${end && `'${end}'`}`;
}

/**
 * The command that sends the same request. With a user, curl asks for the password.
 * @param {ApiRequest} request
 */
export function curlLine({ method = 'GET', path, query, body }) {
    const url = apiUrl(path, query);
    const user = session.info?.user;
    const data = body instanceof Blob ? `@${body instanceof File ? body.name : 'records.ndjson'}` : JSON.stringify(body);
    return [
        'curl',
        ...user ? ['-u', user] : [],
        ...method === 'GET' ? [] : ['-X', method, '-H', `Content-Type: ${contentType(body)}`],
        url,
        ...data ? ['--data-binary', data] : [],
    ].map(shellQuote).join(' ');
}
