/**
 * Compares the keys under a prefix with an earlier state, and reverts them to that state. Start with
 * {@link io.cairn.tools.undo.PrefixHistory} for comparisons and {@link io.cairn.tools.undo.Revert} for changes.
 *
 * <h2>Undo is an ordinary client</h2>
 *
 * <p>Rewinding the store would break watches and fencing tokens. {@code cairn undo} and {@code cairn revert} therefore
 * compare two states and write the difference, with a condition on the {@code mod_revision} of each key. They need no
 * special privilege, and they also work with etcd. The cost is that a large revert is not atomic.
 *
 * <p>{@code cairn undo} could read the changes of its revision from a watch, but a watch sends a delete of any size in
 * one message. Comparing two states reads more data, but needs only bounded memory.
 */
@NullMarked
package io.cairn.tools.undo;

import org.jspecify.annotations.NullMarked;
