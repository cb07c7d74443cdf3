package io.cairn.cli.backup;

import io.cairn.api.shipping.ShippedFile;
import java.io.IOException;
import java.util.Optional;

/** A shipped log in an object store. */
record BucketLogFolder(BucketObjects objects, String prefix) implements LogFolder {
    @Override
    public String locate(String name) {
        return objects.url(prefix + name);
    }

    @Override
    public void scan(String after, Visitor visitor) throws IOException {
        objects.bucket().scan(prefix, after, visitor);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        return objects.read(prefix + name, ShippedFile.BYTES_MAX, in -> in.readNBytes(ShippedFile.BYTES_MAX));
    }

    @Override
    public void write(String name, byte[] content) throws IOException {
        objects.write(prefix + name, content);
    }

    @Override
    public void delete(String name) throws IOException {
        objects.bucket().delete(prefix + name);
    }
}
