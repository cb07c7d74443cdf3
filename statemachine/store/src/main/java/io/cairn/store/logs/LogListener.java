package io.cairn.store.logs;

import java.util.Set;

/**
 * Wakes the readers that wait at the end of logs. It is called on the apply thread once a state is visible to readers,
 * and must be fast and must not throw.
 */
public interface LogListener {
    LogListener NONE = new LogListener() {
        @Override
        public void changed(Set<String> logs, long lastSequence) {}

        @Override
        public void changedAll() {}
    };

    /**
     * Called after an entry has changed logs.
     *
     * @param logs the logs that an entry may have appended to or deleted
     * @param lastSequence the last sequence number after that entry
     */
    void changed(Set<String> logs, long lastSequence);

    /** Called after a snapshot install or a change of permissions, which may affect any reader. */
    void changedAll();
}
