package io.cairn.client;

import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.util.List;

/**
 * A key and its value at one revision of the store.
 *
 * @param key the key
 * @param value the value, which is empty if only keys were requested
 * @param createRevision the revision of the put that created the key. A put after a delete creates the key again.
 * @param modRevision the revision of the put that wrote this value
 * @param version the number of puts since the key was created, including the put that created it
 * @param lease the ID of the lease that the key is attached to, or 0 for none
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    static KeyValue of(io.cairn.api.etcd.KeyValue wire) {
        return new KeyValue(
                Wire.fromWire(wire.getKey()),
                Wire.fromWire(wire.getValue()),
                wire.getCreateRevision(),
                wire.getModRevision(),
                wire.getVersion(),
                wire.getLease());
    }

    static List<KeyValue> all(List<io.cairn.api.etcd.KeyValue> wire) {
        return wire.stream().map(KeyValue::of).toList();
    }
}
