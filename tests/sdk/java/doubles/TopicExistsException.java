package org.apache.kafka.common.errors;

public class TopicExistsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TopicExistsException(String message) {
        super(message);
    }
}
