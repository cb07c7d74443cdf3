/**
 * etcd's KV service, and the sessions that make retried writes take effect exactly once. Start with {@code KvService}
 * and {@code SessionService}. Metrics count the writes of sessions under etcd's method names.
 *
 * <h2>A future revision is rejected only after a confirmed read</h2>
 *
 * <p>A client can learn a revision from one peer and read at that revision from another, as the STM of etcd's Go client
 * does. The second peer may be slightly behind, so it first catches up with the leader, as for a linearizable read,
 * before it rejects the revision. Without a quorum it cannot decide, and fails with UNAVAILABLE after one second, so
 * that clients try another peer. A read at a revision that the peer has already applied does not contact the leader for
 * this purpose.
 */
@NullMarked
package io.cairn.server.etcd.kv;

import org.jspecify.annotations.NullMarked;
