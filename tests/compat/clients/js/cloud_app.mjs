// An application with the login code of a managed Kafka. Usage: cloud_app.mjs plugin|signer|plain copy|round-trip|token
import console from 'node:console';
import process from 'node:process';
import { Kafka, logLevel } from 'kafkajs';

const SESSION_MS = 120_000;
const REAUTHENTICATION_INTERVAL_MS = 1000;
const [login, task] = process.argv.slice(2);

/** @param {string} name */
function variable(name) {
  const value = process.env[name];
  if (!value) {
    throw new Error(`${name} is not set`);
  }
  return value;
}

// With static credentials, AWS's libraries contact no service.
function credentials() {
  return {
    accessKeyId: variable('AWS_ACCESS_KEY_ID'),
    secretAccessKey: variable('AWS_SECRET_ACCESS_KEY'),
    sessionToken: process.env.AWS_SESSION_TOKEN,
  };
}

/** @param {number} lifetimeMs The signer turns it into a fractional number of seconds. */
async function createToken(lifetimeMs) {
  const { generateAuthTokenFromCredentialsProvider } = await import('aws-msk-iam-sasl-signer-js');
  const { token } = await generateAuthTokenFromCredentialsProvider({
    region: variable('AWS_REGION'),
    awsCredentialsProvider: async () => ({ ...credentials(), expiration: new Date(Date.now() + lifetimeMs + 500) }),
  });
  return token;
}

/** @returns {Promise<import('kafkajs').KafkaConfig['sasl']>} */
async function createLogin() {
  if (login === 'plugin') {
    const { createMechanism } = await import('@jm18457/kafkajs-msk-iam-authentication-mechanism');
    return createMechanism({ region: variable('AWS_REGION'), credentials: credentials(), ttl: `${SESSION_MS / 1000}` });
  }
  if (login === 'signer') {
    return { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: await createToken(SESSION_MS) }) };
  }
  return { mechanism: 'plain', username: variable('KAFKA_USER'), password: variable('KAFKA_PASSWORD') };
}

/** @param {string} clientId */
async function createClient(clientId) {
  return new Kafka({
    clientId,
    brokers: variable('KAFKA_BROKERS').split(','),
    ssl: Boolean(process.env.NODE_EXTRA_CA_CERTS),
    sasl: await createLogin(),
    connectionTimeout: SESSION_MS,
    authenticationTimeout: SESSION_MS,
    reauthenticationThreshold: SESSION_MS - REAUTHENTICATION_INTERVAL_MS,
    logLevel: logLevel.ERROR,
  });
}

/** @param {import('kafkajs').EachMessageHandler} eachMessage */
async function consume(eachMessage) {
  const consumer = (await createClient('consumer')).consumer({ groupId: 'billing', maxWaitTimeInMs: 200, heartbeatInterval: 500 });
  process.once('SIGTERM', () => consumer.disconnect().then(() => process.exit(0)));
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage });
}

async function connectProducer() {
  const producer = (await createClient('producer')).producer();
  await producer.connect();
  return producer;
}

if (task === 'token') {
  console.log(await createToken(5 * SESSION_MS));
} else if (task === 'copy') {
  const producer = await connectProducer();
  await consume(async ({ message: { key, value } }) => {
    await producer.send({ topic: 'invoices', messages: [{ key, value }] });
  });
} else {
  const admin = (await createClient('admin')).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'orders' }], waitForLeaders: false, timeout: SESSION_MS });
  const producer = await connectProducer();
  await producer.send({ topic: 'orders', messages: [{ value: 'order 1' }] });
  await consume(async ({ message }) => {
    console.log(`received ${message.value}`);
    process.exit(0);
  });
}
