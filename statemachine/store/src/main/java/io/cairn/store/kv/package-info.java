/**
 * etcd's keys and their revisions, including puts, deletes, ranges, transactions, the history and its hash. Start with
 * {@code KvRules} for writes and {@code Query} for reads.
 *
 * <h2>Revisions have timestamps with a precision of one second</h2>
 *
 * <p>A timestamp in every row of the history would change etcd's format and hashes. Instead, the first entry of each
 * second writes one row with the next revision ({@code RevisionTimes}), and a lookup by time uses binary search. The
 * result is exact for whole seconds, and needs no state in memory. Compaction deletes these rows, once per hour of
 * history.
 */
@NullMarked
package io.cairn.store.kv;

import org.jspecify.annotations.NullMarked;
