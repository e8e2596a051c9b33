// The application of the tests in the guide and the README.
import { Kafka, logLevel } from 'kafkajs';

/**
 * @param {string[]} brokers
 * @param {number} id
 */
export async function publishOrder(brokers, id) {
    const retries = process.env.BROKEN === 'retries' ? 0 : 5;
    const order = process.env.BROKEN === 'field' ? { orderId: id } : { id };
    const producer = new Kafka({ brokers, connectionTimeout: 30_000, logLevel: logLevel.NOTHING }).producer({ retry: { retries } });
    await producer.connect();
    // The error is ignored, so that only the test's assertion can notice a lost order.
    await producer.send({ topic: 'orders', messages: [{ value: JSON.stringify(order) }] }).catch(() => {});
    await producer.disconnect();
}
