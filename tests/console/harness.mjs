// What the browser tests share: brokers, clients and pages that end with their test.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

/** @typedef {{after: (cleanUp: () => unknown) => void}} Scope A test's context, or `{ after }` of node:test for a whole file. */
/** @typedef {Awaited<ReturnType<typeof startBroker>>} Broker */
/** @typedef {import('playwright-core').Page} Page */

export const BINARY = process.env.COMPAT_BINARY ?? fileURLToPath(new URL('../../src/Server/bin/Release/net10.0/compat', import.meta.url));

const PAGE_SOURCE = fileURLToPath(new URL('../../src/Web/Console/Page', import.meta.url));

/** Debian's Python, which has confluent_kafka. */
export const PYTHON = '/usr/bin/python3';

/** The headless shell has the same engine, and opens a page in a fraction of the time. */
const CHROMIUMS = ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'];

/** Only a failing test waits this long. */
const PATIENCE_MS = 60_000;

// The user's own settings must not reach the brokers and tools. `dotnet test` removes more; this covers `node --test`.
for (const name of Object.keys(process.env)) {
    if (/^KAFKA_|^COMPAT_(BOOTSTRAP_SERVERS|REGISTRY_URL|STRICT|USERS)$/.test(name)) delete process.env[name];
}
const dataHome = mkdtempSync(join(tmpdir(), 'compat-test-home-'));
process.env.COMPAT_DATA_HOME = dataHome;
process.on('exit', () => rmSync(dataHome, { recursive: true, force: true }));

/**
 * Waits until the condition returns a true value, and returns it. An exception counts as "not yet".
 * @template T
 * @param {string} what
 * @param {() => T | Promise<T>} condition
 * @returns {Promise<NonNullable<T>>}
 */
export async function until(what, condition) {
    const end = Date.now() + PATIENCE_MS;
    for (let cause; ; await pause(50)) {
        try {
            const value = await condition();
            if (value) return value;
        } catch (error) {
            cause = error;
        }
        if (Date.now() > end) throw new Error(`timed out waiting for ${what}`, { cause });
    }
}

/**
 * Starts a process that is killed when the scope ends. `output()` has both streams, and `exited` gives the exit code.
 * @param {Scope} scope
 * @param {string} file
 * @param {string[]} args
 * @param {import('node:child_process').SpawnOptionsWithoutStdio} [options]
 */
export function start(scope, file, args, options) {
    const child = spawn(file, args, options);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', data => output += data);
    child.on('error', error => output += error.message);
    child.stdin.on('error', () => {});
    /** @type {Promise<number | null>} */
    const exited = new Promise(resolve => child.on('close', resolve));
    const kill = (/** @type {NodeJS.Signals} */ signal = 'SIGKILL') => (child.kill(signal), exited);
    scope.after(() => kill());
    let hasExited = false;
    child.on('close', () => hasExited = true);
    const printed = async (/** @type {RegExp} */ pattern) => {
        await until(`${pattern} from ${file}`, () => hasExited || output.search(pattern) >= 0 || assert.fail(output));
        return pattern.exec(output) ?? assert.fail(`${file} exited before it printed ${pattern}\n${output}`);
    };
    return { child, exited, kill, printed, output: () => output };
}

/**
 * Runs a process to its end and returns its output. It fails unless the exit code is 0.
 * @param {string} file
 * @param {string[]} args
 * @param {string | Uint8Array} [input]
 */
export async function run(file, args, input = '') {
    const { child, exited, output } = start({ after() {} }, file, args, { timeout: 2 * PATIENCE_MS, killSignal: 'SIGKILL' });
    child.stdin.end(input);
    assert.equal(await exited, 0, `${file} ${args.join(' ')}\n${output()}`);
    return output();
}

/**
 * Starts a broker on a free port with an empty data directory. `args` are further arguments, such as `--brokers 3`.
 * @param {Scope} scope
 * @param {{settings?: Record<string, string | number | boolean>, args?: string[]}} [options]
 */
export async function startBroker(scope, { settings = {}, args = [] } = {}) {
    const directory = mkdtempSync(join(tmpdir(), 'compat-console-'));
    // Inside a container, the default is to listen on all interfaces. `--secure` and `--brokers` choose their own listeners.
    const loopback = args.includes('--secure') || args.includes('--brokers') ? {} : { listeners: 'PLAINTEXT://127.0.0.1:0' };
    // A killed member keeps its session, as in Kafka, so that a page can show it.
    const groups = { 'group.initial.rebalance.delay.ms': 0, 'group.disconnected.member.timeout.ms': -1 };
    const overrides = Object.entries({ ...loopback, 'log.dirs': directory, 'schema.registry.listeners': '', ...groups, ...settings })
        .flatMap(([name, value]) => ['--override', `${name}=${value}`]);
    const launch = (/** @type {string} */ port) => start({ after() {} }, BINARY, ['--port', port, ...overrides, ...args]);
    const listening = /\b(PLAINTEXT|SSL|SASL_[A-Z]+):\/\/([\w.-]*):([1-9]\d*)/;
    let server = launch('0');
    scope.after(async () => {
        await server.kill();
        rmSync(directory, { recursive: true, force: true });
    });
    const [, protocol, host, port] = await server.printed(listening);
    const bootstrap = `${host || 'localhost'}:${port}`, url = `${protocol.endsWith('SSL') ? 'https' : 'http'}://${bootstrap}/`;
    return {
        bootstrap, url, directory,
        pid: () => server.child.pid,
        log: () => server.output(),
        stop: () => server.kill('SIGTERM'),
        kill: () => server.kill(),
        /** Starts the stopped broker again, on the same port and data. */
        restart: async () => void await (server = launch(port)).printed(listening),

        /**
         * Sends a request below `api/v1/` and returns its JSON. It fails unless the request succeeds.
         * @param {string} method
         * @param {string} path
         * @param {unknown} [body]
         * @returns {Promise<any>}
         */
        async api(method, path, body) {
            const response = await fetch(`${url}api/v1/${path}`, { method, headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
            const text = await response.text();
            assert.ok(response.ok, `${method} ${path}: ${response.status} ${text}`);
            return text ? JSON.parse(text) : undefined;
        },

        /** Runs one of the program's tools, such as `topics`, against this broker. @param {string} name @param {string[]} rest */
        tool: (name, ...rest) => run(BINARY, [name, '--bootstrap-server', bootstrap, ...rest]),

        /** @param {string[]} rest @param {string | Uint8Array} [input] */
        kcat: (rest, input) => run('kcat', ['-b', bootstrap, ...rest], input),

        /** Starts a Python program in which `BOOTSTRAP` is this broker's address. @param {Scope} owner @param {string} program */
        python: (owner, program) => start(owner, PYTHON, ['-u', '-c', `BOOTSTRAP = '${bootstrap}'\n${program}`]),
    };
}

/**
 * Reserves a port until the scope ends. An accepted connection keeps the system from giving the port to another test,
 * and a broker that names the port can still listen on it.
 * @param {Scope} scope
 */
async function holdPort(scope) {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
    const client = connect(port, '127.0.0.1');
    const [accepted] = await once(server, 'connection');
    server.close();
    scope.after(() => {
        client.destroy();
        accepted.destroy();
    });
    return port;
}

/**
 * Starts three nodes as separate processes, so that a test can stop some of them.
 * @param {Scope} scope
 */
export async function startCluster(scope) {
    const ports = await Promise.all([1, 2, 3].map(() => holdPort(scope)));
    const brokers = await Promise.all(ports.map((port, index) => startBroker(scope, {
        settings: {
            'node.id': index + 1,
            'cluster.id': 'ConsoleTestCluster000A',
            'process.roles': 'broker,controller',
            listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
            'controller.listener.names': 'CONTROLLER',
            'controller.quorum.voters': ports.map((voter, at) => `${at + 1}@127.0.0.1:${voter}`).join(),
            'offsets.topic.replication.factor': 3,
            'offsets.topic.num.partitions': 3,
        },
    })));
    await until('three brokers', async () => (await brokers[0].api('GET', 'overview')).brokers === 3);
    return brokers;
}

/** @type {Promise<import('playwright-core').Browser> | undefined} */
let browser;

/** The file's one browser. `closeBrowser` ends it. */
function sharedBrowser() {
    // The name gives the tests an origin that is not secure. The broker accepts it through `console.hosts`.
    return browser ??= chromium.launch({
        executablePath: process.env.COMPAT_CHROMIUM ?? CHROMIUMS.find(existsSync),
        args: ['--host-resolver-rules=MAP console.test 127.0.0.1'],
    });
}

export const closeBrowser = async () => (await browser)?.close();

if (process.argv[1].endsWith('.test.mjs')) (await import('node:test')).after(closeBrowser);

/**
 * Opens a page in a new browser context of 1280 x 720 in UTC. When the scope ends, it fails if the page had an exception,
 * a console error, a violation of its security policy, a missing file, or an answer with status 500.
 * @param {Scope} scope
 * @param {{url: string}} broker
 * @param {string} [address] Such as `#/topics`.
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function openPage(scope, { url }, address = '', options = {}) {
    const context = await (await sharedBrowser()).newContext({
        viewport: { width: 1280, height: 720 }, timezoneId: 'UTC', ignoreHTTPSErrors: true, permissions: ['clipboard-read', 'clipboard-write'], ...options,
    });
    context.setDefaultTimeout(PATIENCE_MS);
    /** @type {string[]} */
    const problems = [];
    context.on('weberror', error => problems.push(error.error().stack ?? error.error().message));
    context.on('console', message => {
        // The browser also logs the API's refusals, and requests to a stopped broker.
        const isRefusal = message.location().url.includes('/api/v1/') && /^Failed to load resource(?!.* 500 )/.test(message.text());
        // The browser may ask for the icon after the test has stopped its broker.
        const isLateIcon = message.location().url.endsWith('/icon.svg') && message.text().includes('net::ERR_');
        if (message.type() === 'error' && !isRefusal && !isLateIcon) problems.push(`${message.text()} (${message.location().url})`);
    });
    scope.after(async () => {
        await context.close();
        // A hook that throws would skip the later ones, and leave their processes running.
        if (problems.length > 0) scope.after(() => assert.deepEqual([...new Set(problems)], []));
    });
    if (process.env.COMPAT_PAGE_FROM_SOURCE === '1') {
        await context.route(address => address.href.startsWith(url) && /^[\w/-]+\.(js|css)$/.test(address.href.slice(url.length)),
            route => route.fulfill({ path: join(PAGE_SOURCE, route.request().url().slice(url.length)) }));
    }
    const page = await context.newPage();
    await page.goto(url + address);
    await page.locator('main > *').first().waitFor().catch(cause => assert.fail(`${cause.message}\n${problems.join('\n')}`));
    return page;
}

/** @param {Page} page */
export const clipboard = page => page.evaluate(() => navigator.clipboard.readText());
