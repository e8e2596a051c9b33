package compat.kafka;

/** The server did not start, or an operation failed. An unmet expectation throws {@link AssertionError} instead. */
public final class CompatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CompatException(String message) {
        super(message);
    }

    CompatException(String message, Throwable cause) {
        super(message, cause);
    }
}
