/** Saves backups, once or on a schedule, archives the Raft log between them, and deletes old ones. */
@NullMarked
package io.cairn.tools.backup;

import org.jspecify.annotations.NullMarked;
