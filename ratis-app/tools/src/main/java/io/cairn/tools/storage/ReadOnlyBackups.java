package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.tools.storage.BackupStore.Added;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A store that refuses every change, including the notes of corruption that a reader would leave. */
public record ReadOnlyBackups(BackupStore store) implements BackupStore {
    @Override
    public String location() {
        return store.location();
    }

    @Override
    public List<StoredBackup> list() throws IOException {
        return store.list();
    }

    @Override
    public Object copyOf(StoredBackup backup, FileSum file) {
        return store.copyOf(backup, file);
    }

    @Override
    public Optional<String> check(StoredBackup backup, FileSum file) throws IOException {
        return store.check(backup, file);
    }

    @Override
    public void scan(String directory, String after, Visitor visitor) throws IOException {
        store.scan(directory, after, visitor);
    }

    @Override
    public Optional<byte[]> read(String path, int bytesMax) throws IOException {
        return store.read(path, bytesMax);
    }

    @Override
    public Path stage(Path staging) throws IOException {
        throw refused();
    }

    @Override
    public Added add(Path backup, Consumer<String> steps) throws IOException {
        throw refused();
    }

    @Override
    public void record(StoredBackup backup, ScrubRecord scrubRecord) throws IOException {
        throw refused();
    }

    @Override
    public boolean delete(StoredBackup backup, Consumer<String> steps) throws IOException {
        throw refused();
    }

    @Override
    public boolean deleteLeftovers(Set<Long> clusterIds, Consumer<String> steps) throws IOException {
        throw refused();
    }

    @Override
    public void write(String path, byte[] content) throws IOException {
        throw refused();
    }

    @Override
    public void deleteFile(String path) throws IOException {
        throw refused();
    }

    private IOException refused() {
        return new IOException(location() + " is opened for reading only");
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
