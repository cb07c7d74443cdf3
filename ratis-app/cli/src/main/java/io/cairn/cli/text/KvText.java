package io.cairn.cli.text;

import io.cairn.client.KeyValue;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.Kv.OpResult;
import io.cairn.client.Kv.PutResult;
import io.cairn.client.Kv.TxnResult;
import io.cairn.common.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Prints the results of KV calls in etcdctl's simple format.
 *
 * @param hex whether to print every byte as {@code \x61}
 */
public record KvText(Console console, boolean hex) {
    public void get(GetResult result, boolean valuesOnly) {
        for (KeyValue kv : result.kvs()) {
            if (!valuesOnly) {
                console.bytes(shown(kv.key()));
            }
            console.bytes(shown(kv.value()));
        }
    }

    public void put(PutResult result) {
        console.line("OK");
        result.previous().ifPresent(this::keyValue);
    }

    public void delete(DeleteResult result) {
        console.line(Long.toString(result.deleted()));
        result.previous().forEach(this::keyValue);
    }

    public void txn(TxnResult result) {
        console.line(result.succeeded() ? "SUCCESS" : "FAILURE");
        for (OpResult op : result.results()) {
            console.line("");
            if (op instanceof GetResult get) {
                get(get, false);
            } else if (op instanceof PutResult put) {
                put(put);
            } else if (op instanceof DeleteResult delete) {
                delete(delete);
            } else if (op instanceof TxnResult txn) {
                txn(txn);
            }
        }
    }

    public void value(Bytes value) {
        console.bytes(shown(value));
    }

    public void keyValue(KeyValue kv) {
        console.bytes(shown(kv.key()));
        console.bytes(shown(kv.value()));
    }

    /** Returns the bytes to print, which are escaped if {@code hex} is set. */
    public byte[] shown(Bytes bytes) {
        byte[] raw = bytes.toByteArray();
        return hex ? HexFormat.of().withPrefix("\\x").formatHex(raw).getBytes(StandardCharsets.US_ASCII) : raw;
    }
}
