package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.disk.OwnerOnly;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * Replaces the state in a stopped peer's data directory with a restored one that was built inside it, and deletes nothing. The
 * old identity leaves first and the new one arrives last, so no peer starts on a mixture, and a swap can be resumed.
 */
public record DirectorySwap(Path directory) {
    static final String NEXT = "cairn-recover";

    /** Returns whether a swap was interrupted after its first step, so that only {@link #run} is left to do. */
    public boolean isInterrupted() {
        return !new IdentityFile(directory).exists() && new IdentityFile(directory.resolve(NEXT)).exists();
    }

    /** Returns an empty directory for the restore. An earlier one is discarded, because the peer may have run since. */
    public Path prepare() throws IOException {
        DurableFiles.delete(directory.resolve(NEXT));
        return create(directory.resolve(NEXT));
    }

    /**
     * Swaps the states, and returns the directory that now has the old one.
     *
     * @throws StartRefusedException if a peer runs on the directory
     */
    public Path run() throws IOException, StartRefusedException {
        Path next = directory.resolve(NEXT);
        try (FileChannel _ = DataDirectory.lock(directory)) {
            Path aside = directory.resolve(DirectoryReset.PREFIX
                    + Long.toHexString(new IdentityFile(next).read().id()));
            if (Files.exists(next.resolve(DataDirectory.RESTORED))) {
                setAside(Files.exists(aside) ? aside : create(aside));
                move(DataDirectory.RESTORED, next, directory);
            }
            move(IdentityFile.NAME, next, directory);
            DurableFiles.delete(next);
            return aside;
        }
    }

    private void setAside(Path aside) throws IOException {
        List<String> names = DurableFiles.names(directory).stream()
                .filter(DataDirectory::isState)
                .sorted(Comparator.comparing(name -> !name.equals(IdentityFile.NAME)))
                .toList();
        for (String name : names) {
            move(name, directory, aside);
        }
    }

    private static void move(String name, Path from, Path to) throws IOException {
        DurableFiles.rename(from.resolve(name), to.resolve(name));
        DurableFiles.sync(from);
    }

    /** If root runs the command, the peer's user must still own what it creates. */
    private Path create(Path path) throws IOException {
        return Files.setOwner(OwnerOnly.create(path), Files.getOwner(directory));
    }
}
