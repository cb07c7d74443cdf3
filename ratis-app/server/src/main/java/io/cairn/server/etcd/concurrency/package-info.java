/**
 * etcd's Lock and Election services, which are built on keys, leases and watches. Start with {@code LeasedKeyQueue},
 * the logic that both services share.
 */
@NullMarked
package io.cairn.server.etcd.concurrency;

import org.jspecify.annotations.NullMarked;
