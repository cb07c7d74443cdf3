package io.cairn.consensus.ratis;

import io.cairn.store.batch.Entry;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** An entry submitted to the leader's Raft log, decoded once for both append and apply. */
record Proposal(long term, Entry entry, ByteString content) implements Message {
    Proposal(long term, Entry entry, byte[] bytes) {
        this(term, entry, UnsafeByteOperations.unsafeWrap(bytes));
    }

    @Override
    public ByteString getContent() {
        return content;
    }
}
