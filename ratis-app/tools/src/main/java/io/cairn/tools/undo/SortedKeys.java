package io.cairn.tools.undo;

import io.cairn.client.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The keys of one state, read once in ascending order. Not thread-safe. */
interface SortedKeys {
    /** The current key, of which only the name and the revisions are certain to be set; null at the end. */
    @Nullable
    KeyValue peek() throws IOException, InterruptedException;

    /** Returns the key that {@link #peek} has just returned, with all its fields, and advances to the next key. */
    KeyValue take() throws IOException, InterruptedException;

    /** Like {@link #take}, but may avoid reading the value. */
    default void skip() throws IOException, InterruptedException {
        take();
    }
}
