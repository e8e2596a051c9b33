// A shop on three brokers, of which one has stopped.
import { startCluster, until } from './harness.mjs';

const SHOP = `
import itertools, time
from confluent_kafka import Consumer, Producer

def consumer(group, *topics):
    member = Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': group + '-1', 'group.id': group, 'auto.offset.reset': 'earliest',
                       'auto.commit.interval.ms': 500})
    member.subscribe(list(topics))
    return member

writes = {'storefront': {'clicks': 24, 'searches': 6}, 'checkout': {'orders': 3, 'payments': 2}, 'warehouse': {'orders': 1, 'shipments': 1}}
producers = {name: Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': name, 'sticky.partitioning.linger.ms': 0}) for name in writes}
members = [consumer('analytics', 'clicks', 'searches'), consumer('billing', 'orders', 'payments'), consumer('mailer', 'orders', 'shipments')]
for number in itertools.count():
    for name, producer in producers.items():
        for topic, count in writes[name].items():
            for _ in range(count):
                producer.produce(topic, '{"id":%d}' % number)
        producer.poll(0)
    for member in members:
        member.consume(1000, 0)
    time.sleep(0.25)
`;

const TOPICS = [
    { name: 'clicks', replicationFactor: 1 },
    { name: 'payments', settings: { 'min.insync.replicas': 3 } },
    { name: 'orders' },
    { name: 'searches' },
    { name: 'shipments' },
];

/** @param {import('./harness.mjs').Scope} scope */
export async function startOutage(scope) {
    const brokers = await startCluster(scope), [first] = brokers;
    for (const topic of TOPICS) await first.api('POST', 'topics', { partitions: 3, replicationFactor: 3, ...topic });
    first.python(scope, SHOP);
    await until('commits of all groups', async () => {
        const { groups } = await first.api('GET', 'groups');
        return groups.filter((/** @type {{lag: number | null}} */ group) => group.lag !== null).length === 3;
    });
    await brokers[2].stop();
    await until('the outage', async () => (await first.api('GET', 'overview')).brokers === 2);
    return { brokers };
}
