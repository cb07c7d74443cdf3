package io.cairn.server.etcd.kv;

import io.cairn.api.etcd.TxnRequest;
import io.cairn.server.logs.LogWire;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Versions;

/** The server's own validation and conversion of a transaction. */
public final class KvWire {
    private static final int OPERATIONS_MAX = 128;

    private KvWire() {}

    public static Txn txn(TxnRequest request, Versions versions) {
        LogWire.require(TxnValidation.check(request, OPERATIONS_MAX));
        return KvRequests.txn(request, () -> versions);
    }
}
