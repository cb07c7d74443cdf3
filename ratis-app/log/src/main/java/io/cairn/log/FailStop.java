package io.cairn.log;

/** Stops this peer because its state can no longer be trusted. Thread-safe; at most the first call takes effect. */
@FunctionalInterface
public interface FailStop {
    /** @param description a one-line description of what failed */
    void stop(String description, Throwable cause);

    /** Stop cause: this peer's state may differ from the others'. A restart will not help. */
    final class DivergedException extends Exception {
        private static final long serialVersionUID = 1L;

        public DivergedException(String message) {
            super(message);
        }
    }

    /** Stop cause: this peer was removed from its cluster. Not an error, and a restart will not help. */
    final class RemovedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RemovedException() {
            super("this peer was removed from its cluster; to add it again, run `cairn member reset` on its data"
                    + " directory, then `cairn member add`");
        }
    }
}
