/**
 * etcd's leases and the keys that are attached to them. Start with {@code LeaseGrant}. The store does not decide when a
 * lease expires. The leader does, in {@code io.cairn.server.etcd.lease}.
 */
@NullMarked
package io.cairn.store.leases;

import org.jspecify.annotations.NullMarked;
