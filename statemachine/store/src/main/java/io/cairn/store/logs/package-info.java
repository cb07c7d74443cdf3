/**
 * The application's logs, with their records, cursors and retention. Start with {@code Append} for writes and
 * {@code LogReader} for reads. {@code docs/internals/decisions.md} explains positions and sequence numbers.
 *
 * <h2>Logs and state machine data are not etcd keys</h2>
 *
 * <p>If records were keys, each record would take three rows, and any client could delete it. The overwritten values of
 * a state machine would fill the quota with history. Both are therefore stored as rows without history. One row, called
 * a chunk, holds up to 32 KiB of the records of an append. The cost is that etcd's clients cannot read this data, and
 * that backups, hashes and the quota each need code for it.
 */
@NullMarked
package io.cairn.store.logs;

import org.jspecify.annotations.NullMarked;
