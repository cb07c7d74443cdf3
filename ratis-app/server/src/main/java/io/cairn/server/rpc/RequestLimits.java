package io.cairn.server.rpc;

import com.google.protobuf.MessageLite;
import io.cairn.api.error.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Request size limits.
 *
 * @param bytes etcd's max-request-bytes: the largest Raft log entry that one request may produce
 * @param txnOps etcd's max-txn-ops: maximum operations per transaction
 * @param streams etcd's max-concurrent-streams: maximum concurrent calls on one connection
 */
public record RequestLimits(int bytes, int txnOps, int streams) {
    /**
     * The overhead etcd adds to a request in its Raft log: two field tags, two lengths and a request id. It counts
     * towards the limit, so that etcd and Cairn reject exactly the same sizes.
     */
    private static final int FRAME_BYTES = 19;

    /** Allowance for message overhead on top of the request, as in etcd. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    /**
     * Checks the size of a request that goes through the Raft log; call it after the request's own validation. Returns
     * null if the request fits.
     */
    public @Nullable ApiError checkSize(MessageLite request) {
        return request.getSerializedSize() > bytes - FRAME_BYTES ? ApiError.REQUEST_TOO_LARGE : null;
    }

    /** Returns the longest body of a JSON request: the longest message in base64, and some text around it. */
    public int jsonBytes() {
        return messageBytes() / 2 * 3;
    }

    /** Returns the longest message that a client may send. */
    public int messageBytes() {
        return bytes + MESSAGE_OVERHEAD_BYTES;
    }
}
