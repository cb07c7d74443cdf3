package io.cairn.chaos.history;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cairn.api.etcd.ResponseHeader;

/** Reads the revision from the header that every etcd response has. */
public final class Revisions {
    private static final String HEADER = "header";

    private Revisions() {}

    /** Returns 0 if there is no header. */
    public static long of(Message response) {
        FieldDescriptor header = response.getDescriptorForType().findFieldByName(HEADER);
        return header == null ? 0 : ((ResponseHeader) response.getField(header)).getRevision();
    }
}
