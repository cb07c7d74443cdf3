/**
 * The interfaces between Cairn's consensus logic and the Raft library. The {@code ratis} package connects them to
 * Ratis.
 */
@NullMarked
package io.cairn.consensus.raft;

import org.jspecify.annotations.NullMarked;
