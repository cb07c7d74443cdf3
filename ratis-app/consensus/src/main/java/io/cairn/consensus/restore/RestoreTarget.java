package io.cairn.consensus.restore;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.consensus.directory.IdentityFile;
import io.cairn.consensus.disk.OwnerOnly;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An empty data directory that a restore fills, locked against peers and other restores. Everything is written inside
 * it, since it may be a mount point with a read-only parent. The identity file is written last, because no peer uses
 * the other files without it.
 */
public final class RestoreTarget implements AutoCloseable {
    private final Path path;
    private final boolean existed;
    private final FileChannel lock;
    private final RestoredStore restored;
    private boolean kept;

    private RestoreTarget(Path path, boolean existed, FileChannel lock) {
        this.path = path;
        this.existed = existed;
        this.lock = lock;
        this.restored = new RestoredStore(path);
    }

    /**
     * Checks that a restore may write to the path.
     *
     * @throws StartRefusedException if the path holds anything but the remains of an interrupted restore
     */
    public static void requireEmpty(Path path) throws IOException, StartRefusedException {
        if (!Files.exists(path)) {
            return;
        }
        if (!Files.isDirectory(path)) {
            throw new StartRefusedException(path + " is a file, not a directory");
        }
        if (new IdentityFile(path).exists() && Files.exists(path.resolve(DataDirectory.RESTORED))) {
            throw new StartRefusedException(path
                    + " already holds a finished restore. Start its peer, or choose an empty directory. If"
                    + " that restore was interrupted before it had finished the other members, restore each of"
                    + " them with --name and --data-dir");
        }
        Optional<String> found = DataDirectory.contents(path).stream()
                .filter(name -> !name.equals(DataDirectory.RESTORED))
                .findFirst();
        if (found.isPresent()) {
            throw new StartRefusedException(path + " is not empty (it holds " + found.get()
                    + "), and a restore never overwrites data. Choose an empty directory, or stop the peer that uses"
                    + " this one and move its contents elsewhere");
        }
    }

    /** Creates the directory if it is missing. Closing undoes everything, unless {@link #keep} was called. */
    public static RestoreTarget open(Path path) throws IOException, StartRefusedException {
        requireEmpty(path);
        boolean existed = Files.exists(path);
        if (!existed) {
            OwnerOnly.create(path);
            DurableFiles.sync(DurableFiles.parent(path.toAbsolutePath().normalize()));
        }
        FileChannel lock = DataDirectory.lock(path);
        try {
            // A peer may have started and stopped in this directory since the first check.
            requireEmpty(path);
            RestoreTarget target = new RestoreTarget(path, existed, lock);
            target.restored.delete();
            OwnerOnly.create(target.restored.path());
            return target;
        } catch (IOException | StartRefusedException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the directory in which the caller creates the store. Temporary files may be placed next to it. */
    public Path store() {
        return restored.store();
    }

    /**
     * Durably records what the store holds.
     *
     * @param copied the checksums of the files that were copied into the store, so that the first startup need not read
     *     them
     */
    public void describe(RestoredData data, List<FileSum> copied) throws IOException {
        restored.describe(data, copied);
        DurableFiles.sync(path);
    }

    /**
     * Turns the {@linkplain #describe described} directory into the data directory of an initial member. The result is
     * durable on return.
     */
    public void finish(String name, String token, RestoredData data) throws IOException {
        long id = Identity.randomId();
        Participant local = new Participant(
                id, Objects.requireNonNull(data.options().members().get(name), name), true);
        new IdentityFile(path).write(new Identity(id, name, token, Phase.SEEDED, 0, List.of(local), 0, 0));
        OwnerOnly.restrict(path);
        changeOwner();
    }

    /**
     * If root restores into a service account's directory, gives the files to that account, which could not read them
     * otherwise.
     */
    private void changeOwner() throws IOException {
        PosixFileAttributes owner = Files.readAttributes(path, PosixFileAttributes.class);
        if (!Files.getAttribute(restored.path(), "unix:uid").equals(0)
                || Files.getAttribute(path, "unix:uid").equals(0)) {
            return;
        }
        for (Path entry : List.of(restored.path(), path.resolve(IdentityFile.NAME), path.resolve(DataDirectory.LOCK))) {
            try (Stream<Path> files = Files.walk(entry)) {
                for (Path file : files.toList()) {
                    PosixFileAttributeView view =
                            Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                    view.setOwner(owner.owner());
                    view.setGroup(owner.group());
                }
            }
        }
    }

    public void keep() {
        kept = true;
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            if (!kept) {
                Files.deleteIfExists(path.resolve(IdentityFile.NAME));
                restored.delete();
                Files.delete(path.resolve(DataDirectory.LOCK));
                if (!existed) {
                    Files.delete(path);
                }
            }
        }
    }
}
