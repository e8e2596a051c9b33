package org.apache.kafka.clients.consumer;

import java.time.Duration;
import java.util.Collection;
import org.apache.kafka.common.TopicPartition;

public interface Consumer<K, V> {
    void subscribe(Collection<String> topics, ConsumerRebalanceListener listener);

    Object poll(Duration timeout);

    void seekToBeginning(Collection<TopicPartition> partitions);

    void seekToEnd(Collection<TopicPartition> partitions);

    long position(TopicPartition partition);
}
