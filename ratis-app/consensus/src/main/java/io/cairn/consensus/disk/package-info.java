/** Monitors free disk space and keeps the Raft log from running out of it. */
@NullMarked
package io.cairn.consensus.disk;

import org.jspecify.annotations.NullMarked;
