/** Finds out whether the data of this peer equals that of the others, and restarts it for a repair if not. {@code DivergenceCheck} compares running checksums all the time. A full check begins with an entry of the Raft log: every member then hashes its state after that entry, reads its tables and snapshots, and reports through the Raft log. Each member judges only itself. */
@NullMarked
package io.cairn.server.integrity;

import org.jspecify.annotations.NullMarked;
