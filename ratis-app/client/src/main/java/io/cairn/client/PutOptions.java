package io.cairn.client;

import io.cairn.api.etcd.PutRequest;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;

/** The options of a put. Instances are immutable, and every method returns a modified copy. */
public final class PutOptions {
    /** The default options, with which the key has no lease and its previous value is not returned. */
    public static final PutOptions DEFAULTS = new PutOptions(PutRequest.getDefaultInstance());

    private final PutRequest template;

    private PutOptions(PutRequest template) {
        this.template = template;
    }

    /** Makes the put return the previous state of the key in {@link Kv.PutResult#previous()}. */
    public PutOptions prevKv() {
        return with(template.toBuilder().setPrevKv(true));
    }

    /**
     * Attaches the key to a lease, so that the key is deleted when the lease expires. The put fails with NOT_FOUND if
     * there is no such lease.
     */
    public PutOptions lease(long id) {
        return with(template.toBuilder().setLease(id));
    }

    /**
     * Keeps the key's current value. The value passed to the put must be empty. The put fails with INVALID_REQUEST if
     * the key does not exist.
     */
    public PutOptions ignoreValue() {
        return with(template.toBuilder().setIgnoreValue(true));
    }

    /** Keeps the key's current lease. The put fails with INVALID_REQUEST if the key does not exist. */
    public PutOptions ignoreLease() {
        return with(template.toBuilder().setIgnoreLease(true));
    }

    PutRequest request(Bytes key, Bytes value) {
        return template.toBuilder()
                .setKey(Wire.toWire(key))
                .setValue(Wire.toWire(value))
                .build();
    }

    private static PutOptions with(PutRequest.Builder changed) {
        return new PutOptions(changed.build());
    }
}
