package compat.kafka.spring;

import compat.kafka.internal.SpringProperties;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Replaces the annotation of spring-kafka-test. Each Spring context gets a cluster, which ends with it. Without a Spring context,
 * each class gets one. Tests can inject {@code EmbeddedKafkaBroker} and {@link compat.kafka.TestKafka}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(EmbeddedKafkaExtension.class)
public @interface EmbeddedKafka {
    /** An alias of {@link #count}. */
    int value() default 1;

    /** The number of brokers. Their ids start at 1. */
    int count() default 1;

    /** The partition count of the {@link #topics}, and the default of "num.partitions". */
    int partitions() default 2;

    /** Topics with a replica on each broker. Spring resolves placeholders. */
    String[] topics() default {};

    /** Consecutive ports, one per broker. 0 means free ports. */
    int[] ports() default {0};

    /** Broker settings, as lines of a properties file. Spring resolves placeholders. */
    String[] brokerProperties() default {};

    /** A resource with settings that {@link #brokerProperties} override, such as "classpath:broker.properties". */
    String brokerPropertiesLocation() default "";

    /** A property that receives the brokers' addresses. */
    String bootstrapServersProperty() default SpringProperties.SPRING_BROKERS;

    /** Ignored. */
    boolean controlledShutdown() default false;

    /** Ignored. */
    int adminTimeout() default 10;

    /** Ignored. */
    boolean kraft() default false;

    /** Ignored. */
    int zookeeperPort() default 0;

    /** Ignored. */
    int zkConnectionTimeout() default 18000;

    /** Ignored. */
    int zkSessionTimeout() default 18000;
}
