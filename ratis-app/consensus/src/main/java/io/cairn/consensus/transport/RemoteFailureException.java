package io.cairn.consensus.transport;

import java.io.IOException;

/** The other peer received the request and responded with this error. */
public final class RemoteFailureException extends IOException {
    private static final long serialVersionUID = 1L;

    RemoteFailureException(String message) {
        super(message);
    }
}
