/**
 * Cairn's own gRPC service for operators, which also serves backups and archives. Start with {@code AdminService}.
 *
 * <h2>The progress of archives is forwarded and not replicated</h2>
 *
 * <p>If each progress report of a continuous backup were replicated, an idle cluster would always have a new entry to
 * archive. The peer that a backup schedule reads from therefore forwards the reports directly to all members
 * ({@code ArchiveProgress}). A restarted peer has no information until the next report, and assumes the worst. Only the
 * fact that the Raft log is being archived is replicated.
 */
@NullMarked
package io.cairn.server.admin;

import org.jspecify.annotations.NullMarked;
