package io.cairn.consensus.disk;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reports free disk space. Thread-safe; cheap enough to call many times per second. */
public interface FreeSpace {
    /** Free space is unknown because the directory does not exist. */
    long UNKNOWN = -1;

    /** Returns the bytes that this process can still write on the fullest disk, or {@link #UNKNOWN}. */
    long usableBytes();

    /** Returns the size of the data directory's disk, or 0 if unknown. */
    long totalBytes();

    /**
     * The disk under a data directory, or the fullest disk under its subdirectories. A query costs a system call per
     * directory, whereas a {@link java.nio.file.FileStore} would read the list of all mounts.
     *
     * @param directories the directories to check, with the data directory first
     */
    record DirectoryDisk(List<File> directories) implements FreeSpace {
        /** Returns the disk of a data directory, including the subdirectories that could be separate mounts. */
        public static DirectoryDisk of(Path dataDir) {
            return new DirectoryDisk(Stream.of("", "raft", "store", "snapshots")
                    .map(name -> dataDir.resolve(name).toFile())
                    .toList());
        }

        @Override
        public long usableBytes() {
            return directories.stream()
                    .filter(f -> f.getTotalSpace() > 0)
                    .mapToLong(File::getUsableSpace)
                    .min()
                    .orElse(UNKNOWN);
        }

        @Override
        public long totalBytes() {
            return directories.get(0).getTotalSpace();
        }
    }
}
