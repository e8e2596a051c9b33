package org.apache.kafka.clients.admin;

import java.util.List;
import java.util.Map;

public record NewTopic(String name, int numPartitions, short replicationFactor, Map<Integer, List<Integer>> replicasAssignments,
        Map<String, String> configs) {
    public NewTopic(String name, int partitions, short replicas) {
        this(name, partitions, replicas, null, null);
    }

    public NewTopic(String name, Map<Integer, List<Integer>> assignments) {
        this(name, -1, (short) -1, assignments, null);
    }

    public NewTopic configs(Map<String, String> settings) {
        return new NewTopic(name, numPartitions, replicationFactor, replicasAssignments, settings);
    }
}
