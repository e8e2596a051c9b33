'use strict';
const { spawn } = require('node:child_process');
const { createInterface } = require('node:readline');
// A test may replace the global timers with fake ones.
const { clearTimeout, setTimeout } = require('node:timers');
const { CompatError, findBinary, remedy } = require('./binary.js');
const { Client } = require('./client.js');
const { countDown } = require('./count-down.js');

const protocol = 1;
const startMs = 60_000;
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
        /** @type {import('node:net').Socket} */ (this.#child.stdin).unref();
        this.client = readGreeting(this.#child, binary).then(({ url, token }) => new Client(url, token));
        this.client.catch(() => this.#end());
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
        // The caller of acquire reports a failed start.
        this.client.then((client) => client.close(), () => {});
    }
}

/**
 * @param {import('node:child_process').ChildProcessByStdio<any, import('node:stream').Readable, null>} child
 * @param {string} binary
 * @returns {Promise<{ url: string, token: string }>}
 */
async function readGreeting(child, binary) {
    const stopCountDown = countDown(startMs, () => child.kill('SIGKILL'));
    const line = await new Promise((resolve, reject) => {
        child.on('error', (error) => reject(new CompatError(`Cannot run ${binary}: ${error.message}. ${remedy}`)));
        createInterface(child.stdout).once('line', resolve).once('close', () => resolve(''));
    }).finally(() => {
        stopCountDown();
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
