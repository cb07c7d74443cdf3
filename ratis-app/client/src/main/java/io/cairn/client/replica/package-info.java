/**
 * In-memory state that is replicated through a log, with automatic snapshots. Start with
 * {@link io.cairn.client.replica.LogReplica}.
 */
@NullMarked
package io.cairn.client.replica;

import org.jspecify.annotations.NullMarked;
