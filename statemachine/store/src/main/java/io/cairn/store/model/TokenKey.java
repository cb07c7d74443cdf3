package io.cairn.store.model;

import io.cairn.common.Bytes;

/** The token signing key, shared by all peers. Omitted from {@link #toString}: it allows impersonating any user. */
public record TokenKey(Bytes bytes) {
    @Override
    public String toString() {
        return "TokenKey[hidden]";
    }
}
