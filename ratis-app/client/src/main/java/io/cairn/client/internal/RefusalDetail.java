package io.cairn.client.internal;

/** The server's explanation of an error whose text etcd dictates. It travels as the cause of the call's exception. */
public final class RefusalDetail extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RefusalDetail(String detail) {
        super(detail, null, false, false);
    }
}
