package io.cairn.store.rocksdb;

import io.cairn.common.DurableFiles;
import io.cairn.store.model.FaultException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locates the live database, which is in the directory {@code live-<n>}, where n is stored in the file
 * {@code GENERATION}. A snapshot install creates the next generation alongside the live one and then replaces that
 * file, so a crash at any step leaves one complete live database. Leftover generations are removed on the next open.
 */
public final class Generations {
    private static final Logger LOG = LoggerFactory.getLogger(Generations.class);
    /** The suffix of the files in a database's directory that hold the records of bulk appends. */
    public static final String RECORD_FILE_SUFFIX = ".records";

    private static final String POINTER = "GENERATION";
    private static final String PREFIX = "live-";

    private final Path directory;
    private long current;

    private Generations(Path directory, long current) {
        this.directory = directory;
        this.current = current;
    }

    public static Generations open(Path directory) throws IOException {
        Files.createDirectories(directory);
        Path pointer = directory.resolve(POINTER);
        if (!Files.exists(pointer)) {
            requireNoData(directory);
            Generations first = new Generations(directory, 1);
            Files.createDirectories(first.live());
            DurableFiles.sync(directory);
            first.writePointer(1);
            return first;
        }
        return read(directory);
    }

    private static Generations read(Path directory) throws IOException {
        Generations generations = new Generations(directory, readPointer(directory.resolve(POINTER)));
        if (!Files.isDirectory(generations.live())) {
            throw FaultException.corruption(
                    "store in " + directory + " is corrupt: " + generations.live() + " is missing", null);
        }
        return generations;
    }

    /** Finds the live database without modifying the directory. */
    public static Path existing(Path directory) throws IOException {
        Path pointer = directory.resolve(POINTER);
        if (!Files.exists(pointer)) {
            throw new FileNotFoundException("there is no store in " + directory);
        }
        return read(directory).live();
    }

    /**
     * Throws if any generation has data. Without the GENERATION file the live generation is unknown, and starting an
     * empty generation would delete all others.
     */
    private static void requireNoData(Path directory) throws IOException {
        for (Path entry : DurableFiles.list(directory)) {
            if (entry.getFileName().toString().startsWith(PREFIX) && hasTables(entry)) {
                throw FaultException.corruption(
                        "store in " + directory + " is corrupt: there is data, but no " + POINTER, null);
            }
        }
    }

    private static long readPointer(Path pointer) throws IOException {
        // Latin-1 decodes any byte, so corruption surfaces as a parse error.
        String text = Files.readString(pointer, StandardCharsets.ISO_8859_1).strip();
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw FaultException.corruption("store is corrupt: " + pointer + " does not contain a number", e);
        }
    }

    public Path live() {
        return directory(current);
    }

    public Path next() {
        return directory(current + 1);
    }

    private Path directory(long generation) {
        return directory.resolve(PREFIX + generation);
    }

    /** Makes the next generation live. */
    public void advance() throws IOException {
        writePointer(current + 1);
        current++;
    }

    private void writePointer(long generation) throws IOException {
        DurableFiles.replace(
                directory.resolve(POINTER), ".partial", (generation + "\n").getBytes(StandardCharsets.US_ASCII));
        DurableFiles.sync(directory);
    }

    /**
     * Checks that the live database is still the current generation, and removes all other generations. Call once the
     * live database is locked.
     *
     * @throws IOException when another process installed a new generation just before
     */
    public void removeOthers() throws IOException {
        if (readPointer(directory.resolve(POINTER)) != current) {
            throw new IOException("the store in " + directory + " is in use by another process");
        }
        for (Path entry : DurableFiles.list(directory)) {
            boolean other = entry.getFileName().toString().startsWith(PREFIX) && !entry.equals(live());
            if (other) {
                LOG.info("removing {}, left behind by an install", entry);
                DurableFiles.delete(entry);
            }
        }
    }

    public static boolean hasTables(Path database) throws IOException {
        return DurableFiles.list(database).stream().anyMatch(Generations::isTable);
    }

    /**
     * Copies a database's files. Tables, blob files and record files never change, so they are hard-linked; the few small files that RocksDB
     * rewrites are always copied. The linked files must be durable already.
     */
    public static void copyFiles(Path from, Path to) throws IOException {
        for (Path file : DurableFiles.list(from)) {
            Path target = to.resolve(file.getFileName());
            if (isImmutable(file.toString())) {
                Files.createLink(target, file);
            } else {
                Files.copy(file, target);
                DurableFiles.sync(target);
            }
        }
        DurableFiles.sync(to);
    }

    /** Returns whether a file with this name never changes once it is in a checkpoint or its database is closed. */
    public static boolean isImmutable(String name) {
        return name.endsWith(".sst") || name.endsWith(".blob") || name.endsWith(RECORD_FILE_SUFFIX);
    }

    static boolean isTable(Path file) {
        return file.toString().endsWith(".sst");
    }
}
