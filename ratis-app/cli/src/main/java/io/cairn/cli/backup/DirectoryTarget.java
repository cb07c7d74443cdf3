package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A local directory. Backups are made and verified in place. */
record DirectoryTarget(DirectoryBackups store) implements BackupTarget {
    /** @param root created if missing */
    DirectoryTarget(Path root) throws IOException {
        this(new DirectoryBackups(
                Files.createDirectories(root.toAbsolutePath().normalize(), StagingDirectory.OWNER_ONLY)));
    }

    @Override
    public Path directory() {
        return store.root();
    }

    @Override
    public Added add(Path backup, Consumer<String> steps) throws IOException {
        List<StoredBackup> others = new ArrayList<>(store.list());
        Optional<StoredBackup> added = BackupStore.named(others, DirectoryBackups.name(backup));
        if (added.isPresent()) {
            others.remove(added.get());
            Collections.reverse(others);
            for (DataFile file : added.get().files()) {
                List<StoredBackup> sharing = others.stream()
                        .filter(other -> other.files().contains(file))
                        .toList();
                repair(sharing, file, added.get(), steps);
            }
        }
        return new Added(backup.toString(), 0, 0);
    }

    /**
     * A new backup links the copy that the newest other one has, unless it is damaged. Then the peer has sent the file
     * again, and all that share the damaged copy can have the new one.
     *
     * @param sharing the other backups that list the file, newest first
     */
    private void repair(List<StoredBackup> sharing, DataFile file, StoredBackup added, Consumer<String> steps)
            throws IOException {
        Set<Object> damaged = new HashSet<>();
        Object intact = store.copyOf(added, file);
        for (StoredBackup other : sharing) {
            Object copy = store.copyOf(other, file);
            boolean suspect = other.equals(sharing.get(0)) || other.problem().isPresent();
            if (!copy.equals(intact)
                    && (damaged.contains(copy)
                            || suspect && store.check(other, file).isPresent())) {
                damaged.add(copy);
                store.relink(other, file, added);
                steps.accept("repaired " + file.in(directory().resolve(other.name())) + ", which was damaged");
            }
        }
    }

    @Override
    public void close() {}
}
