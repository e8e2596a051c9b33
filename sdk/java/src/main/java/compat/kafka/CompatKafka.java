package compat.kafka;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Passes a new cluster to each test that has a {@link TestKafka} parameter. A failed test prints what the brokers saw.
 * The annotation of a method replaces that of its class. One with only {@link #allow} or {@link #warningsAsErrors} keeps the
 * cluster of its class, also that of {@link compat.kafka.spring.EmbeddedKafka}, which Spring tests use.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(KafkaExtension.class)
public @interface CompatKafka {
    int brokers() default 1;

    String[] topics() default {};

    /** The partition count of each of the {@link #topics}. */
    int partitions() default 1;

    /** Broker settings, such as "num.partitions=3". */
    String[] settings() default {};

    /** Files or folders with seed data or a saved state. */
    String[] seed() default {};

    /** Limits clients to the requests of a Kafka release, such as "3.7". */
    String release() default "";

    /** The first broker's port. By default, the brokers use free ports. */
    int port() default 0;

    /**
     * Uses one cluster until the JVM exits, and sets Spring Boot's addresses as system properties before the test class is
     * instantiated. All classes that share the cluster must have the same options.
     */
    boolean shared() default false;

    /** The findings that do not fail the test, such as "unread-input". The JUnit parameter "compat.allow" names them for all tests. */
    String[] allow() default {};

    /** Fails a test for all warnings, including future ones. The JUnit parameter "compat.warningsAsErrors" does so for all tests. */
    boolean warningsAsErrors() default false;

    /** Uses the cluster of the {@code compat run} that started the tests. Only the options for findings and warnings can accompany it. */
    boolean attach() default false;
}
