package scenarios;

import compat.kafka.KafkaOptions;
import compat.kafka.TestKafka;
import java.time.Duration;

/** test_packages.py stops this process during its wait. */
final class Stopped {
    private Stopped() {
    }

    public static void main(String[] arguments) {
        try (TestKafka kafka = TestKafka.create(KafkaOptions.defaults())) {
            System.out.println(kafka.bootstrapServers());
            kafka.within(Duration.ofSeconds(3)).expectCount("orders", 1);
        }
    }
}
