import { Field, html } from '../ui/index.js';

const PARTITIONERS = [
    { value: '', label: 'Default' },
    { value: 'consistent_random', label: 'Confluent.Kafka, librdkafka: consistent_random' },
    { value: 'murmur2_random', label: 'Java clients: murmur2_random' },
    { value: 'fnv1a_random', label: "sarama, kafka-go's Hash: fnv1a_random" },
];

/** @param {{value: string, onChange: (value: string) => void}} props */
export const PartitionerField = props => html`<${Field} label="Partitioner" options=${PARTITIONERS} ...${props} />`;
