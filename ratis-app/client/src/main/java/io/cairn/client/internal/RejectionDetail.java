package io.cairn.client.internal;

/**
 * Carries the server's explanation of an error whose text must match etcd's. It is attached to the call's exception as
 * the cause.
 */
public final class RejectionDetail extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RejectionDetail(String detail) {
        super(detail, null, false, false);
    }
}
