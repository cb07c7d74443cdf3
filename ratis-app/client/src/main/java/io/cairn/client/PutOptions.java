package io.cairn.client;

import io.cairn.api.etcd.PutRequest;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;

/** Options of a put. Immutable: every method returns a changed copy. */
public final class PutOptions {
    /** The default options: the key gets no lease, and its previous value is not returned. */
    public static final PutOptions DEFAULTS = new PutOptions(PutRequest.getDefaultInstance());

    private final PutRequest template;

    private PutOptions(PutRequest template) {
        this.template = template;
    }

    /** Returns the key before the put in {@link Kv.PutResult#previous()}. */
    public PutOptions prevKv() {
        return with(template.toBuilder().setPrevKv(true));
    }

    /** Attaches the key to a lease, with which it expires. Fails with NOT_FOUND if there is no such lease. */
    public PutOptions lease(long id) {
        return with(template.toBuilder().setLease(id));
    }

    /** Keeps the current value; the value given must be empty. Fails with INVALID_REQUEST if the key does not exist. */
    public PutOptions ignoreValue() {
        return with(template.toBuilder().setIgnoreValue(true));
    }

    /** Keeps the current lease. Fails with INVALID_REQUEST if the key does not exist. */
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
