// Starts the image with a Testcontainers module and uses the broker from the host. Usage: node modules.mjs SCENARIO
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { KafkaContainer } from '@testcontainers/kafka';
import { RedpandaContainer } from '@testcontainers/redpanda';
import { Wait } from 'testcontainers';

/** @import { InspectResult, StartedTestContainer } from 'testcontainers' */

const limitMs = 120_000;
const stores = join(import.meta.dirname, '../../security/Stores');

/**
 * @param {string} address
 * @param {string[]} settings librdkafka's settings, as NAME=VALUE.
 */
function assertRoundTrip(address, settings = []) {
  const common = ['-b', address, '-t', 'orders', '-m', '100', ...settings.flatMap((setting) => ['-X', setting])];
  execFileSync('kcat', [...common, '-P'], { input: 'hello', timeout: limitMs });
  assert.equal(execFileSync('kcat', [...common, '-C', '-c', '1'], { encoding: 'utf8', timeout: limitMs }), 'hello\n');
}

/**
 * The modules run their start script as soon as its file exists. On a busy machine, Docker may still be writing it.
 * @param {StartedTestContainer} container
 */
function pauseDuringCopies(container) {
  const copy = container.copyContentToContainer.bind(container);
  container.copyContentToContainer = async (contents) => {
    execFileSync('docker', ['pause', container.getId()]);
    await copy(contents);
    execFileSync('docker', ['unpause', container.getId()]);
  };
  return container;
}

class Kafka extends KafkaContainer {
  /**
   * @param {StartedTestContainer} container
   * @param {InspectResult} inspected
   */
  containerStarted(container, inspected) {
    return super.containerStarted(pauseDuringCopies(container), inspected);
  }
}

class Redpanda extends RedpandaContainer {
  /**
   * @param {StartedTestContainer} container
   * @param {InspectResult} inspected
   */
  containerStarted(container, inspected) {
    return super.containerStarted(pauseDuringCopies(container), inspected);
  }
}

// Without a wait strategy, this version of the Kafka module returns before any image has started its broker.
/** @type {Record<string, () => Promise<StartedTestContainer>>} */
const scenarios = {
  async kraft() {
    const port = 9096;
    const kafka = await new Kafka('compat:8.0.0')
      .withSaslSslListener({
        port,
        sasl: { mechanism: 'SCRAM-SHA-512', user: { name: 'ann', password: 'secret' } },
        keystore: { content: readFileSync(join(stores, 'server.p12')), passphrase: 'store-pw' },
      })
      .withWaitStrategy(Wait.forLogMessage('Kafka Server started'))
      .withStartupTimeout(limitMs)
      .start();
    assertRoundTrip(`localhost:${kafka.getMappedPort(port)}`, [
      'security.protocol=SASL_SSL',
      `ssl.ca.location=${join(stores, 'ca.pem')}`,
      'sasl.mechanism=SCRAM-SHA-512',
      'sasl.username=ann',
      'sasl.password=secret',
    ]);
    return kafka;
  },

  // The module chooses ZooKeeper for versions before 8.
  async zookeeper() {
    execFileSync('docker', ['tag', 'compat', 'compat:7.9.0']);
    const kafka = await new Kafka('compat:7.9.0').withWaitStrategy(Wait.forListeningPorts()).withStartupTimeout(limitMs).start();
    assertRoundTrip(`localhost:${kafka.getMappedPort(9093)}`);
    return kafka;
  },

  async redpanda() {
    const redpanda = await new Redpanda('compat').withStartupTimeout(limitMs).start();
    assertRoundTrip(redpanda.getBootstrapServers());

    const registered = await globalThis.fetch(`${redpanda.getSchemaRegistryAddress()}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ schema: '"string"' }),
    });
    assert.match(await registered.text(), /"id":1\b/);

    const ready = await globalThis.fetch(`${redpanda.getAdminAddress()}/v1/status/ready`);
    assert.equal(ready.status, 200, await ready.text());

    const created = await redpanda.exec(['rpk', 'topic', 'create', 'payments']);
    assert.equal(created.exitCode, 0, created.output);
    return redpanda;
  },
};

const container = await scenarios[process.argv[2]]();
await container.stop();
