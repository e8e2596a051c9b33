package attached;

import compat.kafka.CompatKafka;
import compat.kafka.TestKafka;
import org.junit.jupiter.api.RepeatedTest;
import shop.Shop;

@CompatKafka(attach = true)
class AttachedTest {
    @RepeatedTest(2)
    void clusterOfCompatRunOutlivesATest(TestKafka kafka) {
        kafka.reset();
        Shop.kcat(System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "-P -t orders", "paid");
        kafka.expectCount("orders", 1);
    }
}
