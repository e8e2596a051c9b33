'use strict';
const { AssertionError } = require('node:assert');
const { spawn } = require('node:child_process');
const http = require('node:http');
const { createInterface } = require('node:readline');
const { text } = require('node:stream/consumers');
// A test may replace the global timers with fake ones.
const { clearTimeout, setTimeout } = require('node:timers');
const { CompatError, findBinary, remedy } = require('./binary.js');

const protocol = 1;
const startMs = 60_000;
const responseMs = 120_000;
const idleMs = 2_000;

/** A `compat test-server`. It exits when its standard input closes, so it also ends when this process is killed. */
class Server {
    /** @type {Server | undefined} */
    static #current;
    /** @type {NodeJS.Timeout | undefined} */
    #idleTimer;
    #users = 0;
    #hasEnded = false;
    #child;
    #greeting;

    /** Returns the shared server, which starts at first use. Each call needs a `release`. */
    static acquire() {
        if (!Server.#current || Server.#current.#hasEnded) {
            Server.#current = new Server(findBinary());
        }

        const server = Server.#current;
        clearTimeout(server.#idleTimer);
        server.#users++;
        return server;
    }

    /** @param {string} binary */
    constructor(binary) {
        this.#child = spawn(binary, ['test-server'], { stdio: ['pipe', 'pipe', 'inherit'], windowsHide: true });
        this.#child.on('exit', () => this.#end());
        this.#child.unref();
        this.#greeting = readGreeting(this.#child, binary);
        this.#greeting.catch(() => this.#end());
    }

    /** An idle server ends, because Jest loads this module anew for each test file. */
    release() {
        this.#users--;
        if (this.#users === 0) {
            this.#idleTimer = setTimeout(() => this.#end(), idleMs).unref();
        }
    }

    #end() {
        this.#hasEnded = true;
        this.#child.stdin.destroy();
        this.#child.kill();
    }

    /**
     * @param {string} method
     * @param {string} path
     * @param {Record<string, any>} [body]
     * @returns {Promise<any>}
     */
    async request(method, path, body) {
        const { url, token } = await this.#greeting;
        const content = JSON.stringify(body);
        const headers = { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' };
        const timeout = responseMs + Math.max(Number(body?.withinMs) || 0, 0);
        let result;
        try {
            const response = await new Promise((resolve, reject) => {
                // The global agent may use a proxy.
                const request = http.request(url + path, { method, headers, timeout, agent: new http.Agent() }, resolve);
                request.on('timeout', () => request.destroy(new Error('timed out')));
                request.on('error', reject);
                request.end(content);
            });
            result = JSON.parse(await text(response));
            if (response.statusCode === 200) {
                return result;
            }
        } catch (cause) {
            throw new CompatError(`The test server did not answer ${method} ${path}: ${cause}`, { cause });
        }

        if (result.error === 'assertion') {
            throw new AssertionError({ message: result.message, operator: 'fail' });
        }

        throw new CompatError(result.message);
    }
}

/**
 * @param {import('node:child_process').ChildProcessByStdio<any, import('node:stream').Readable, null>} child
 * @param {string} binary
 * @returns {Promise<{ url: string, token: string }>}
 */
async function readGreeting(child, binary) {
    const deadline = setTimeout(() => child.kill('SIGKILL'), startMs);
    const line = await new Promise((resolve, reject) => {
        child.on('error', (error) => reject(new CompatError(`Cannot run ${binary}: ${error.message}. ${remedy}`)));
        createInterface(child.stdout).once('line', resolve).once('close', () => resolve(''));
    }).finally(() => {
        clearTimeout(deadline);
        child.stdout.destroy();
    });

    let greeting;
    try {
        greeting = JSON.parse(line);
    } catch {
        throw new CompatError(`${binary} did not start a test server; see its standard error. ${remedy}`);
    }

    if (greeting?.protocol !== protocol) {
        throw new CompatError(`${binary} uses protocol ${greeting?.protocol}, but this package needs ${protocol}. ${remedy}`);
    }

    return greeting;
}

module.exports = { Server };
