package io.cairn.client.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.ByteStrings;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.log.LogShard;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.Header;
import io.cairn.client.LogRecord;
import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Converts values from and to protobuf, which the client's API hides. Keys and values are not copied. */
public final class Wire {
    private Wire() {}

    public static Header header(ResponseHeader wire) {
        return new Header(wire.getClusterId(), wire.getMemberId(), wire.getRevision(), wire.getRaftTerm());
    }

    /** Returns a time in whole milliseconds. It rounds up, so that nothing happens early. */
    public static long millis(Duration time) {
        return time.isNegative() || time.isZero()
                ? 0
                : Math.min(Long.MAX_VALUE - 1, TimeUnit.MILLISECONDS.convert(time.minusNanos(1))) + 1;
    }

    public static LogShard shard(Shard shard) {
        return LogShard.newBuilder()
                .setIndex(shard.index())
                .setCount(shard.count())
                .build();
    }

    /** @param log the log that was read, which is used unless the record names its own log */
    public static LogRecord record(StoredRecord wire, String log) {
        return new LogRecord(
                wire.getLog().isEmpty() ? log : wire.getLog(),
                wire.getPosition(),
                wire.getSequence(),
                Instant.ofEpochMilli(wire.getTimeMs()),
                fromWire(wire.getValue()),
                wire.getHeadersCount() == 0 ? Map.of() : wire.getHeadersMap(),
                wire.getTagsCount() == 0 ? Set.of() : Set.copyOf(wire.getTagsList()),
                wire.getRedacted());
    }

    /** Returns the sequence number after which the read that has returned this page begins. */
    public static long beforeFirst(ReadResponse page) {
        return page.getRecordsCount() == 0
                ? page.getAfter()
                : page.getRecords(0).getSequence() - 1;
    }

    public static Bytes fromWire(ByteString wire) {
        return Bytes.unsafeWrap(ByteStrings.unsafeArray(wire));
    }

    public static ByteString toWire(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
    }
}
