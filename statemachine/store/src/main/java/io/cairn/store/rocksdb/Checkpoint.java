package io.cairn.store.rocksdb;

import io.cairn.common.DurableFiles;
import io.cairn.common.PrivateFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A directory with links to a database's files, which can be opened as a copy of that database. It remembers its links,
 * so that bringing it up to date takes system calls only for the files that have changed. RocksDB's own checkpoints link
 * every file each time. Not thread-safe.
 */
public final class Checkpoint {
    /**
     * The number of unchanged links that an update examines, in order to notice a file that was deleted or replaced behind
     * the back of the peer. That is all links of a store of up to about 8 GiB.
     */
    private static final int EXAMINED_MAX = 512;

    /** An update starts over if a compaction has deleted a file meanwhile. It keeps its links, so each attempt is shorter. */
    private static final int ATTEMPTS_MAX = 16;

    private static final String CURRENT = "CURRENT";

    /**
     * Identifies one open database. RocksDB reuses file numbers after a crash or an install, so a name identifies a file
     * only within one origin.
     */
    public static final class Origin {
        /** Counts the updates, which take turns in examining the links. */
        private final AtomicInteger updates = new AtomicInteger();
    }

    private final Path directory;
    private final Set<String> touched = new HashSet<>();

    /** The names of the links to immutable files, sorted. */
    private List<String> links;

    private @Nullable Origin origin;

    /** Describes a directory that does not exist yet. Its parent must exist, on the file system of the database. */
    public Checkpoint(Path directory) {
        this(directory, List.of(), null);
    }

    /**
     * Describes a directory that holds nothing but links from an earlier checkpoint.
     *
     * @param links their names, sorted
     * @param origin the database that they were linked from; null if it is unknown
     */
    public Checkpoint(Path directory, List<String> links, @Nullable Origin origin) {
        this.directory = directory;
        this.links = links;
        this.origin = origin;
    }

    public Path directory() {
        return directory;
    }

    /** Returns the database of the last update, or null if the files were written in another way. */
    public @Nullable Origin origin() {
        return origin;
    }

    /** Returns the sorted names of the links that updates have left as they were. */
    public List<String> untouched() {
        return links.stream().filter(name -> !touched.contains(name)).toList();
    }

    /** Returns the names of the other files. */
    public Set<String> touched() {
        return touched;
    }

    /**
     * Makes the directory hold what the database has flushed, without syncing it.
     *
     * @param extra immutable files in the database's directory that RocksDB does not know
     * @throws io.cairn.store.model.FaultException if the database has lost a file, or its MANIFEST is corrupt
     */
    public void update(RocksDB rocks, Origin from, List<String> extra) throws IOException, RocksDBException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory);
        }
        from.updates.incrementAndGet();
        for (int attempt = 1; ; attempt++) {
            try {
                attempt(rocks, from, extra);
                RocksManifest.verify(directory);
                return;
            } catch (NoSuchFileException deleted) {
                if (attempt > 1) {
                    LiveFiles.verify(rocks);
                }
                if (attempt == ATTEMPTS_MAX) {
                    throw deleted;
                }
            } catch (IOException e) {
                LiveFiles.verify(rocks);
                throw e;
            }
        }
    }

    private void attempt(RocksDB rocks, Origin from, List<String> extra) throws IOException, RocksDBException {
        Path source = Path.of(rocks.getName());
        RocksDB.LiveFiles live = rocks.getLiveFiles(false);
        List<String> immutable = new ArrayList<>(extra);
        deleteCopies();
        for (String path : live.files) {
            String name = path.substring(path.lastIndexOf('/') + 1);
            if (Generations.isImmutable(name)) {
                immutable.add(name);
            } else if (!name.equals(CURRENT)) {
                copy(source, name, live.manifestFileSize);
            }
        }
        Collections.sort(immutable);
        relink(source, immutable, from);
    }

    /** Deletes the copies that an earlier attempt has made. */
    private void deleteCopies() throws IOException {
        for (String name : List.copyOf(touched)) {
            if (!Generations.isImmutable(name)) {
                delete(name);
            }
        }
    }

    /** The MANIFEST grows, so only the part that describes the listed files is copied. */
    private void copy(Path source, String name, long manifestBytes) throws IOException {
        touched.add(name);
        Files.copy(source.resolve(name), directory.resolve(name));
        if (name.startsWith("MANIFEST-")) {
            try (FileChannel copy = FileChannel.open(directory.resolve(name), StandardOpenOption.WRITE)) {
                if (copy.truncate(manifestBytes).size() < manifestBytes) {
                    throw new EOFException(source.resolve(name) + " is truncated");
                }
            }
            touched.add(CURRENT);
            Files.writeString(PrivateFiles.createFile(directory.resolve(CURRENT)), name + "\n");
        }
    }

    /** Merges the two sorted lists of names. */
    @SuppressWarnings("ReferenceEquality") // An origin is nothing but an identity.
    private void relink(Path source, List<String> wanted, Origin from) throws IOException {
        int stride = origin == from ? 1 + wanted.size() / (EXAMINED_MAX + 1) : 1;
        int turn = Math.floorMod(from.updates.get(), stride);
        boolean complete = true;
        List<String> present = new ArrayList<>(wanted.size());
        int old = 0;
        for (String name : wanted) {
            for (; old < links.size() && links.get(old).compareTo(name) < 0; old++) {
                delete(links.get(old));
            }
            boolean linked = old < links.size() && links.get(old).equals(name);
            old += linked ? 1 : 0;
            if ((linked && present.size() % stride != turn) || link(source, name, linked)) {
                present.add(name);
            } else {
                complete = false;
            }
        }
        for (String name : links.subList(old, links.size())) {
            delete(name);
        }
        links = present;
        origin = from;
        if (!complete) {
            throw new NoSuchFileException(
                    source.toString(), null, "a file of the store was deleted during the snapshot");
        }
    }

    /** Returns false if the database no longer has the file. */
    private boolean link(Path source, String name, boolean linked) throws IOException {
        if (!linked || !DurableFiles.areLinked(source.resolve(name), directory.resolve(name))) {
            if (linked) {
                delete(name);
            }
            try {
                Files.createLink(directory.resolve(name), source.resolve(name));
            } catch (NoSuchFileException deleted) {
                return false;
            }
        }
        touched.add(name);
        return true;
    }

    private void delete(String name) throws IOException {
        touched.remove(name);
        Files.deleteIfExists(directory.resolve(name));
    }
}
