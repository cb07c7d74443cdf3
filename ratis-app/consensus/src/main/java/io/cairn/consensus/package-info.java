/**
 * The consensus log's API. Start with {@link io.cairn.consensus.Consensus}; {@code node.RaftNode} implements it from the
 * other packages. Nothing in this module knows gRPC or etcd's API.
 */
@NullMarked
package io.cairn.consensus;

import org.jspecify.annotations.NullMarked;
