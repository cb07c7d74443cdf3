package io.cairn.tools.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** An object store with its own clock and injectable failures. Like many real ones, it ignores checksums. */
public class MemoryBucket implements Bucket {
    private record Content(byte[] bytes, Instant modified) {}

    /** Runs before a request, and may fail it. */
    public interface Hook {
        void before(String verb, String key) throws IOException;
    }

    /** The requests received, each as a verb and a key. */
    final List<String> requests = new ArrayList<>();

    /** The number of keys that scans have returned. */
    int scanned;

    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    public Hook hook = (verb, key) -> {};

    /** Selects, by key, the uploads that are corrupted in transit. */
    Predicate<String> damages = key -> false;

    private final Map<String, Content> objects = new TreeMap<>();

    List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    /** Flips a bit, without changing the object's size or modification time. */
    void corrupt(String key) {
        Objects.requireNonNull(objects.get(key), key).bytes()[0] ^= 1;
    }

    private void request(String verb, String key) throws IOException {
        hook.before(verb, key);
        requests.add(verb + " " + key);
    }

    @Override
    public List<StoredObject> list(String prefix, Predicate<String> wanted) throws IOException {
        request("list", prefix);
        return objects.entrySet().stream()
                .filter(object -> object.getKey().startsWith(prefix)
                        && wanted.test(object.getKey().substring(prefix.length())))
                .map(object -> new StoredObject(
                        object.getKey(),
                        object.getValue().bytes().length,
                        object.getValue().modified()))
                .toList();
    }

    @Override
    public void scan(String prefix, String after, BackupStore.Visitor visitor) throws IOException {
        for (StoredObject object : list(prefix, name -> name.compareTo(after) > 0)) {
            scanned++;
            if (!visitor.visit(object.key().substring(prefix.length()))) {
                return;
            }
        }
    }

    @Override
    public void put(String key, Path file, int crc32c) throws IOException {
        put(key, Files.readAllBytes(file));
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        request("put", key);
        objects.put(key, new Content(content.clone(), now));
        if (damages.test(key)) {
            corrupt(key);
        }
    }

    @Override
    public <T> Optional<T> read(String key, long size, Reader<T> reader) throws IOException {
        request("read", key);
        Content content = objects.get(key);
        return content == null ? Optional.empty() : Optional.of(reader.read(new ByteArrayInputStream(content.bytes())));
    }

    @Override
    public void delete(String key) throws IOException {
        request("delete", key);
        objects.remove(key);
    }

    @Override
    public void close() {}
}
