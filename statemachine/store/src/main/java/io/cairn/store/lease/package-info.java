/**
 * etcd's leases and the keys that are attached to them. Start with {@code LeaseRules}. The store does not decide when a
 * lease expires. The leader does, in {@code io.cairn.server.etcd.lease}.
 */
@NullMarked
package io.cairn.store.lease;

import org.jspecify.annotations.NullMarked;
