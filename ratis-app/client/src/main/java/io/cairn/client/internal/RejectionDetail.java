package io.cairn.client.internal;

/**
 * Carries the server's explanation of an error whose text must match etcd's. It is the cause of the call's exception.
 */
public final class RejectionDetail extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RejectionDetail(String detail) {
        super(detail, null, false, false);
    }
}
