package io.cairn.cli.text;

import io.cairn.client.Header;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.Kv.OpResult;
import io.cairn.client.Kv.PutResult;
import io.cairn.client.Kv.TxnResult;
import io.cairn.client.Watches.WatchEvent;
import io.cairn.client.Watches.WatchEvents;
import java.util.List;

/** Converts the results of KV calls to JSON with etcdctl's field names. */
public final class KvJson {
    private KvJson() {}

    public static Json header(Header header) {
        return new Json()
                .putId("cluster_id", header.clusterId())
                .putId("member_id", header.memberId())
                .putUnlessEmpty("revision", header.revision())
                .putUnlessEmpty("raft_term", header.term());
    }

    /** Starts the JSON object of a response with the header field. */
    public static Json withHeader(Header header) {
        return new Json().put("header", header(header));
    }

    public static Json get(GetResult result) {
        return withHeader(result.header())
                .putUnlessEmpty("kvs", keyValues(result.kvs()))
                .putUnlessEmpty("more", result.more())
                .putUnlessEmpty("count", result.count());
    }

    public static Json put(PutResult result) {
        Json json = withHeader(result.header());
        result.previous().ifPresent(kv -> json.put("prev_kv", keyValue(kv)));
        return json;
    }

    public static Json delete(DeleteResult result) {
        return withHeader(result.header())
                .putUnlessEmpty("deleted", result.deleted())
                .putUnlessEmpty("prev_kvs", keyValues(result.previous()));
    }

    public static Json txn(TxnResult result) {
        List<Json> responses = result.results().stream().map(KvJson::op).toList();
        return withHeader(result.header())
                .putUnlessEmpty("succeeded", result.succeeded())
                .putUnlessEmpty("responses", responses);
    }

    public static Json watch(WatchEvents batch) {
        return new Json()
                .put("Header", header(batch.header()))
                .put("Events", batch.events().stream().map(KvJson::event).toList())
                .put("CompactRevision", 0)
                .put("Canceled", false)
                .put("Created", false)
                .put("CancelReason", "");
    }

    private static Json event(WatchEvent event) {
        Json json = new Json().putUnlessEmpty("type", event.deleted() ? 1 : 0).put("kv", keyValue(event.kv()));
        event.previous().ifPresent(kv -> json.put("prev_kv", keyValue(kv)));
        return json;
    }

    private static Json op(OpResult result) {
        Json response = new Json();
        if (result instanceof GetResult get) {
            response.put("response_range", get(get));
        } else if (result instanceof PutResult put) {
            response.put("response_put", put(put));
        } else if (result instanceof DeleteResult delete) {
            response.put("response_delete_range", delete(delete));
        } else if (result instanceof TxnResult txn) {
            response.put("response_txn", txn(txn));
        }
        return new Json().put("Response", response);
    }

    private static List<Json> keyValues(List<KeyValue> kvs) {
        return kvs.stream().map(KvJson::keyValue).toList();
    }

    public static Json keyValue(KeyValue kv) {
        return new Json()
                .putBytes("key", kv.key().toByteArray())
                .putUnlessEmpty("create_revision", kv.createRevision())
                .putUnlessEmpty("mod_revision", kv.modRevision())
                .putUnlessEmpty("version", kv.version())
                .putBytes("value", kv.value().toByteArray())
                .putId("lease", kv.lease());
    }
}
