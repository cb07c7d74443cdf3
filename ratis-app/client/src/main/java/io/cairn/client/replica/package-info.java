/** State on the heap that follows a log, with automatic snapshots. Start with {@link io.cairn.client.replica.LogReplica}. */
@NullMarked
package io.cairn.client.replica;

import org.jspecify.annotations.NullMarked;
