package io.cairn.client.internal.engine;

import org.jspecify.annotations.Nullable;

/** Acquires records, offers them as tasks, and releases them. */
sealed interface Source permits ShardSource, JobSource {
    /** Starts the calls that are due. Unless the engine is running, it releases its records and then its lease. */
    void advance(Engine.Mode mode);

    /** Returns a task that can start now, or null. */
    @Nullable
    Task next();

    /** Returns whether this source has neither records nor a lease. */
    boolean hasLeft();

    int activeShards();

    /** Ends the subscriptions, whatever the state. */
    void close();
}
