// Drives @platformatic/kafka: transactions, groups whose partitions the broker assigns, and reading a whole topic. The protocol is described in ../README.md.

import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Consumer, FetchIsolationLevels, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';

const bootstrapBrokers = [process.argv[2]];

let transaction = null;
let consumer = null;

const write = message => process.stdout.write(JSON.stringify(message) + '\n');

// With a producer that is made for the transaction, so that the next one fences it.
async function begin(args) {
  const producer = new Producer({
    clientId: 'platformatic-test', bootstrapBrokers, serializers: stringSerializers, idempotent: true, transactionalId: args.transactionalId, timeout: args.timeoutMs,
  });
  // By itself it asks for producer id 0, and is refused when somebody else has had the transactional id.
  transaction = await producer.beginTransaction({ producerId: -1n, producerEpoch: -1 });
  await transaction.send({ messages: args.values.map(value => ({ topic: args.topic, value })) });
}

async function end(args) {
  if (args.group) await addOffset(args);
  await (args.commits ? transaction.commit() : transaction.abort());
}

// Offsets are those of messages that a consumer was given; this one is made up.
async function addOffset({ group, topic, offset }) {
  const consumer = new Consumer({ clientId: 'platformatic-test', bootstrapBrokers, groupId: group });
  const coordinatorId = await consumer.findGroupCoordinator();
  await transaction.addConsumer(consumer);
  const member = { groupId: group, generationId: -1, memberId: '', coordinatorId };
  await transaction.addOffset({ topic, partition: 0, offset: BigInt(offset - 1), metadata: { consumer: member } });
  await consumer.close();
}

/** @param {import('@platformatic/kafka').MessagesStream<string, string, string, string>} stream */
function announce(stream) {
  stream.on('data', ({ topic, partition, offset, timestamp, value }) => write({
    event: 'record', t: topic, p: partition, o: Number(offset), ts: Number(timestamp), k: null, v: Buffer.from(value).toString('base64'), h: [],
  }));
  stream.on('error', error => write({ event: 'trouble', message: error.message }));
}

/**
 * The client has no consumer without a group, so it reads all partitions in a group of its own.
 * @param {{ topic: string, isolation: string | null }} args
 */
async function assign({ topic, isolation }) {
  const isolationLevel = isolation === 'read_uncommitted' ? FetchIsolationLevels.READ_UNCOMMITTED : FetchIsolationLevels.READ_COMMITTED;
  consumer = new Consumer({
    clientId: 'platformatic-test', bootstrapBrokers, groupId: `assigned-${process.pid}-${Date.now()}`, isolationLevel,
    deserializers: stringDeserializers, maxWaitTime: 100, retries: 100, retryDelay: 100,
  });
  announce(await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: false }));
}

// The client does not tell when its partitions change.
async function subscribe({ group, topics, instanceId }) {
  consumer = new Consumer({
    clientId: 'platformatic-test', bootstrapBrokers, groupId: group, groupInstanceId: instanceId || undefined, groupProtocol: 'consumer',
    deserializers: stringDeserializers, maxWaitTime: 100, retries: 100, retryDelay: 100,
  });
  const stream = await consumer.consume({ topics, mode: 'committed', fallbackMode: 'earliest', autocommit: true });
  announce(stream);
  let told = null;
  setInterval(() => {
    const owned = (consumer?.assignments ?? []).flatMap(({ topic, partitions }) => partitions.map(partition => [topic, partition])).sort();
    if (JSON.stringify(owned) !== told) {
      told = JSON.stringify(owned);
      write({ event: 'assigned', partitions: owned });
    }
  }, 50);
}

async function leave() {
  await consumer?.close(true);
  consumer = null;
}

// The broker's error lies inside those that say what failed because of it.
function failure(error) {
  const told = [error, ...(error.errors || [])].find(one => typeof one.apiCode === 'number');
  return { code: told ? told.apiCode : null, message: told ? told.message : error.message };
}

const operations = { begin, end, subscribe, assign, leave };
const { version } = JSON.parse(readFileSync(new URL('node_modules/@platformatic/kafka/package.json', import.meta.url)));
write({ event: 'ready', client: `@platformatic/kafka ${version}` });
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  try {
    write({ id: command.id, ok: await operations[command.op](command) || {} });
  } catch (error) {
    process.stderr.write(`${error.stack}\n`);
    write({ id: command.id, error: failure(error) });
  }
}
process.exit(0);
