package io.cairn.server.offline;

import io.cairn.server.boot.RestoredIdentity;
import io.cairn.server.disk.OwnerOnly;
import io.cairn.statemachine.Member;
import io.cairn.statemachine.checkpoint.Checkpoint.Claim;
import io.cairn.statemachine.checkpoint.Checkpoints;
import io.cairn.statemachine.store.Seed;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.StoredState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates the data directories of a new cluster from a store's files. Each is created atomically: it is built next to
 * its destination and renamed once the copied files are verified.
 */
public final class NewMembers {
    private static final String HALF_MADE = ".restoring";

    private final Wanted wanted;
    private final RestoredIdentity identities;
    private final Report report;

    /**
     * The cluster to create.
     *
     * @param directories name to the data directory to be made; one member, or all of them
     * @param cluster name to host:port of the peer port, all members
     * @param salt distinguishes this cluster from others with the same members
     * @param bumpRevision added to the revision; at least 0
     */
    public record Wanted(
            Map<String, Path> directories,
            Map<String, String> cluster,
            String token,
            String salt,
            long bumpRevision,
            boolean markCompacted) {
        public Wanted {
            directories = new LinkedHashMap<>(directories);
            cluster = new LinkedHashMap<>(cluster);
        }

        /** Extends the salt, giving the same members a different cluster identity. */
        public Wanted apart(String more) {
            return new Wanted(directories, cluster, token, salt + more, bumpRevision, markCompacted);
        }

        /** @throws Failure if a target exists and is not an empty directory */
        public void refuseUsed() throws IOException, Failure {
            for (Path directory : directories.values()) {
                if (Files.exists(directory) && !(Files.isDirectory(directory) && FileTrees.isEmpty(directory))) {
                    throw new Failure(
                            directory + " exists and is not empty; a restore never writes over data: move it away");
                }
            }
        }
    }

    /** The files that every member begins with. */
    public interface Source {
        /** The database directory. */
        Path files();

        /**
         * Verifies that a copy of the files holds the expected state.
         *
         * @param copies the copied files
         * @param store the store directory that contains them
         * @throws IOException if verification fails
         */
        void prove(Path copies, Path store) throws IOException;
    }

    public NewMembers(Wanted wanted, Report report) {
        this.wanted = wanted;
        this.identities = new RestoredIdentity(wanted.cluster(), wanted.token(), wanted.salt());
        this.report = report;
    }

    /** Creates and reports all directories, or creates none: a member would wait forever for the missing ones. */
    public void make(Source source) throws IOException {
        long each = FileTrees.bytes(source.files());
        long done = 0;
        long all = each * wanted.directories().size();
        List<Path> made = new ArrayList<>();
        try {
            for (Map.Entry<String, Path> member : wanted.directories().entrySet()) {
                report.progress("making the directory of " + member.getKey(), done, all);
                make(source, member.getKey(), member.getValue());
                made.add(member.getValue());
                done += each;
            }
        } catch (IOException | RuntimeException e) {
            for (Path directory : made) {
                FileTrees.delete(directory);
            }
            throw e;
        }
    }

    private void make(Source source, String name, Path directory) throws IOException {
        Path parent = FileTrees.parent(directory);
        Files.createDirectories(parent);
        Path half = parent.resolve(directory.getFileName() + HALF_MADE);
        FileTrees.delete(half);
        OwnerOnly.create(half);
        try {
            StoredState state = fill(half, source, name);
            Files.deleteIfExists(directory);
            Files.move(half, directory, StandardCopyOption.ATOMIC_MOVE);
            FileTrees.sync(parent);
            tell(name, directory, state);
        } finally {
            FileTrees.delete(half);
        }
    }

    private StoredState fill(Path half, Source source, String name) throws IOException {
        Path store = half.resolve("store");
        source.prove(Seed.copy(source.files(), store), store);
        StoredState state = Seed.begin(store, beginning());
        checkpoint(half, store, state);
        identities.writeTo(half, name);
        OwnerOnly.restrict(half);
        FileTrees.sync(half);
        return state;
    }

    private Seed.Beginning beginning() {
        List<Member> members = new ArrayList<>();
        wanted.cluster()
                .forEach((name, address) -> members.add(
                        new Member(identities.id(name), name, List.of("http://" + address), List.of(), true)));
        return new Seed.Beginning(
                members,
                Seed.Beginning.voters(members, List.copyOf(wanted.cluster().values())),
                wanted.bumpRevision(),
                wanted.markCompacted());
    }

    /** Writes the checkpoint that the new log starts after. Joining peers receive it until a newer one exists. */
    private void checkpoint(Path half, Path directory, StoredState state) throws IOException {
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS)) {
            if (!store.position().equals(state.position())) {
                throw new IOException(
                        "the store in " + directory + " is at " + store.position() + ", not at " + state.position());
            }
            Checkpoints.open(half.resolve("checkpoints"), 1)
                    .create(
                            new Claim(
                                    state.position(),
                                    state.revision(),
                                    System.currentTimeMillis(),
                                    identities.clusterId()),
                            store::writeCheckpoint,
                            () -> false);
        }
    }

    private void tell(String name, Path directory, StoredState state) {
        report.next();
        report.put("name", name);
        report.put("data_dir", directory);
        report.put("member_id", Long.toHexString(identities.id(name)));
        report.put("cluster_id", Long.toHexString(identities.clusterId()));
        report.put("revision", state.revision());
        report.put("compact_revision", state.compactedRevision());
    }
}
