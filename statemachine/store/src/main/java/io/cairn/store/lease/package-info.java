/** etcd's leases, which own keys. The decision to expire a lease is made outside the store. */
@NullMarked
package io.cairn.store.lease;

import org.jspecify.annotations.NullMarked;
