/**
 * The value types that commands, the store and snapshots share. Start with {@link io.cairn.store.model.EntryId}, which
 * identifies an entry of the Raft log, and {@link io.cairn.store.model.KeyValue}.
 *
 * <h2>Crash tests halt the process at named points</h2>
 *
 * <p>Most crash bugs lie between two system calls, where a random kill rarely lands. {@code CrashPoint} names such
 * points, and a system property halts the process at one of them. Without the property, the points have no effect.
 */
@NullMarked
package io.cairn.store.model;

import org.jspecify.annotations.NullMarked;
