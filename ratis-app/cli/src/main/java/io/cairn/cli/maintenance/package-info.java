/** Commands for snapshots, the Raft log, alarms, defragmentation and hashes. */
@NullMarked
package io.cairn.cli.maintenance;

import org.jspecify.annotations.NullMarked;
