/** When snapshots are taken, what the log may be purged up to, and how a snapshot gets from peer to peer. */
@NullMarked
package io.cairn.log.snapshot;

import org.jspecify.annotations.NullMarked;
