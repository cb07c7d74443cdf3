/** etcd's leases, which own keys. When a lease expires is decided outside the store. */
@NullMarked
package io.cairn.store.lease;

import org.jspecify.annotations.NullMarked;
