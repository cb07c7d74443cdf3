/**
 * Distributed locks and leader elections that interoperate with those of other etcd clients. Start with
 * {@link io.cairn.client.concurrency.Locks} or {@link io.cairn.client.concurrency.LeaderElections}.
 */
@NullMarked
package io.cairn.client.concurrency;

import org.jspecify.annotations.NullMarked;
