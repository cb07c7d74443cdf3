/**
 * The API of the consensus module, which replicates commands through the Raft log. Start with
 * {@link io.cairn.consensus.Consensus}. {@code io.cairn.consensus.node.RaftNode} implements that interface from the
 * other packages. This module depends on neither gRPC nor etcd's API.
 */
@NullMarked
package io.cairn.consensus;

import org.jspecify.annotations.NullMarked;
