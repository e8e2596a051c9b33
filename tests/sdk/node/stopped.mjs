// test_packages.py stops this process during its wait.
import { withKafka } from 'compat-kafka';

await withKafka(async (kafka) => {
    console.log(kafka.bootstrapServers);
    await kafka.expectCount('orders', 1, { withinMs: 3000 });
});
