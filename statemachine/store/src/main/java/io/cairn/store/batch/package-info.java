/**
 * The contents of a Raft log entry, and their encoding. An {@link io.cairn.store.batch.Entry} contains batches, each with
 * the commands of one peer. {@code BatchCodec} joins the tags of all features.
 */
@NullMarked
package io.cairn.store.batch;

import org.jspecify.annotations.NullMarked;
