import { Field, html } from '../ui/index.js';

const PARTITIONERS = [
    { value: '', label: 'Default' },
    { value: 'murmur2_random', label: 'Java' },
    { value: 'consistent_random', label: 'librdkafka' },
];

/** @param {{value: string, onChange: (value: string) => void}} props */
export const PartitionerField = props => html`<${Field} label="Partitioner" options=${PARTITIONERS} ...${props} />`;
