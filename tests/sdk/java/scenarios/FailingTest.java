package scenarios;

import compat.kafka.CompatKafka;
import compat.kafka.TestKafka;
import org.junit.jupiter.api.Test;

/** A test that fails on purpose, after the shell command in BEFORE_FAILURE. */
@CompatKafka
class FailingTest {
    @Test
    void failing(TestKafka kafka) throws Exception {
        new ProcessBuilder("sh", "-c", System.getenv("BEFORE_FAILURE"), kafka.bootstrapServers()).start().waitFor();
        throw new AssertionError("on purpose");
    }
}
