package io.cairn.store.leases;

import io.cairn.common.Bytes;

/** The keys, as far as the end of a lease needs them. */
public interface LeasedKeys {
    /**
     * Deletes a key, and detaches it from its lease.
     *
     * @param lease the key's lease, or 0 if it has none
     */
    void delete(Bytes key, long lease);
}
