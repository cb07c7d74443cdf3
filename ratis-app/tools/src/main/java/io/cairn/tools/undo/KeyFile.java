package io.cairn.tools.undo;

import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.ByteStrings;
import io.cairn.client.KeyValue;
import io.cairn.common.Bytes;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a file of etcd's KeyValue messages, each preceded by its length. */
final class KeyFile implements SortedKeys, AutoCloseable {
    private final InputStream in;
    private @Nullable KeyValue current;

    KeyFile(Path file) throws IOException {
        this.in = new BufferedInputStream(Files.newInputStream(file));
    }

    static void write(KeyValue kv, OutputStream out) throws IOException {
        io.cairn.api.etcd.KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(kv.key().unsafeArray()))
                .setValue(UnsafeByteOperations.unsafeWrap(kv.value().unsafeArray()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setLease(kv.lease())
                .build()
                .writeDelimitedTo(out);
    }

    @Override
    public @Nullable KeyValue peek() throws IOException {
        if (current == null) {
            var wire = io.cairn.api.etcd.KeyValue.parseDelimitedFrom(in);
            current = wire == null
                    ? null
                    : new KeyValue(
                            Bytes.unsafeWrap(ByteStrings.unsafeArray(wire.getKey())),
                            Bytes.unsafeWrap(ByteStrings.unsafeArray(wire.getValue())),
                            wire.getCreateRevision(),
                            wire.getModRevision(),
                            wire.getVersion(),
                            wire.getLease());
        }
        return current;
    }

    @Override
    public KeyValue take() throws IOException {
        KeyValue taken = peek();
        if (taken == null) {
            throw new EOFException("a file of keys is cut off");
        }
        current = null;
        return taken;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
