package io.cairn.server.etcd.kv;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import org.jspecify.annotations.Nullable;

/** Validates requests before they reach the Raft log, in the same order as etcd. Null means the request is valid. */
final class KvValidation {
    private KvValidation() {}

    static @Nullable ApiError check(RangeRequest request) {
        if (request.getKey().isEmpty()) {
            return ApiError.EMPTY_KEY;
        }
        if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
            return ApiError.INVALID_SORT_OPTION;
        }
        return null;
    }

    static @Nullable ApiError check(PutRequest request) {
        if (request.getKey().isEmpty()) {
            return ApiError.EMPTY_KEY;
        }
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            return ApiError.VALUE_PROVIDED;
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            return ApiError.LEASE_PROVIDED;
        }
        return null;
    }

    static @Nullable ApiError check(DeleteRangeRequest request) {
        return request.getKey().isEmpty() ? ApiError.EMPTY_KEY : null;
    }
}
