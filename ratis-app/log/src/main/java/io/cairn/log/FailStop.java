package io.cairn.log;

/** Stops this peer because its state can no longer be trusted. Thread-safe; at most the first call takes effect. */
@FunctionalInterface
public interface FailStop {
    /** @param what a one-line description of what failed */
    void stop(String what, Throwable cause);

    /** Stop cause: this peer's state may differ from the others'. A restart will not help. */
    final class Diverged extends Exception {
        private static final long serialVersionUID = 1L;

        public Diverged(String message) {
            super(message);
        }
    }

    /** Stop cause: this peer was removed from its cluster. Not an error, and a restart will not help. */
    final class Removed extends Exception {
        private static final long serialVersionUID = 1L;

        public Removed() {
            super("this peer was removed from its cluster; to add it again, run `cairn member reset` on its data"
                    + " directory, then `cairn member add`");
        }
    }
}
