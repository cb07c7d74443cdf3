/** What the log's logic needs from Raft, and what Raft needs from it. {@code ratis} implements it. */
@NullMarked
package io.cairn.consensus.raft;

import org.jspecify.annotations.NullMarked;
