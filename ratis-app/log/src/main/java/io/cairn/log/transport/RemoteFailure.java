package io.cairn.log.transport;

import java.io.IOException;

/** The other peer received the request and responded with this error. */
public final class RemoteFailure extends IOException {
    private static final long serialVersionUID = 1L;

    RemoteFailure(String message) {
        super(message);
    }
}
