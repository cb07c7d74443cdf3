package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import io.cairn.common.ShellWord;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.consensus.disk.OwnerOnly;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.UnsupportedRocksDbException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A peer's data directory, locked by this process: identity, Raft log, store and snapshots, all on one file system.
 * Identity changes are durable on return. Not thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
    public static final String LOCK = "lock";

    /**
     * The names that are allowed in a new data directory. They are harmless leftovers of an aborted first startup or of
     * a reset, or belong to the file system.
     */
    private static final Set<String> IGNORED_WHEN_NEW = Set.of(LOCK, "identity.tmp", "lost+found", EtcdOrigin.NAME);

    /** The files that k3s, RKE2 and Bitnami's image write into the data directory before they start the server. */
    private static final Set<String> INSTALLER_FILES = Set.of("config", "name", "member_id", "new_member_envs");

    /** Marker file: the store may be corrupt. */
    private static final String SUSPECT = "store-suspect";

    /** The name of the marker file that {@link DivergenceMarker} reads and writes. */
    static final String DIVERGENCE_MARKER = "outvoted";

    /**
     * Marker file: this peer's history conflicts with its cluster's. The file contains the reason and the remedy.
     */
    static final String HISTORY_CONFLICT = "diverged";

    /** The name of the file in which {@link CopySources} are stored. */
    private static final String COPY_SOURCES = "provenance";

    static final String RAFT = "raft";
    static final String STORE = "store";
    private static final String CORRUPT_STORE = "store.damaged";
    static final String SNAPSHOTS = "snapshots";
    static final String INCOMING = "incoming";
    private static final String INITIAL_CLUSTER = "founding";

    /**
     * The directory with restored data. A restore deletes whatever an interrupted restore left there, so the name must
     * be one that no other application uses.
     */
    public static final String RESTORED = "cairn-restore";

    /** The directory in which the host of the state machine records its progress. */
    public static final String MACHINE = "machine";

    private static final Set<String> STATE = Set.of(
            IdentityFile.NAME,
            RAFT,
            STORE,
            CORRUPT_STORE,
            SNAPSHOTS,
            INCOMING,
            INITIAL_CLUSTER,
            RESTORED,
            SUSPECT,
            DIVERGENCE_MARKER,
            RepairEvidence.NAME,
            HISTORY_CONFLICT,
            COPY_SOURCES,
            MACHINE);

    private final Path path;
    private final FileChannel lockFile;
    private final IdentityFile identityFile;
    private volatile Identity identity;
    private @Nullable CopySources copySources;

    private DataDirectory(Path path, FileChannel lockFile, IdentityFile identityFile, Identity identity) {
        this.path = path;
        this.lockFile = lockFile;
        this.identityFile = identityFile;
        this.identity = identity;
    }

    /** Opens the directory, or creates it with a new identity, and increments the incarnation. */
    public static DataDirectory open(Path path, String name, String token) throws StartRefusedException {
        try {
            Files.createDirectories(path);
            requireNoForeignFiles(path);
            IdentityFile file = new IdentityFile(path);
            if (file.exists()) {
                // A directory of an unknown format must stay as it is, without even a lock file.
                read(file, path);
            }
            FileChannel lockFile = lock(path);
            try {
                Identity stored = file.exists() ? existingIdentity(file, path, name, token) : newIdentity(name, token);
                Identity incremented = stored.nextIncarnation();
                file.write(incremented);
                // Permissions are restricted only now that the path is certain to be a data directory, and not a typo.
                OwnerOnly.restrict(path);
                return new DataDirectory(path, lockFile, file, incremented);
            } catch (IOException | StartRefusedException | RuntimeException | Error e) {
                lockFile.close();
                throw e;
            }
        } catch (IOException e) {
            throw unusable(path, e);
        }
    }

    /**
     * Reads the settings stored in a directory, without changing it. Empty if the identity is missing or unreadable;
     * {@link #open} reports the reason.
     */
    public static Optional<PersistedSettings> persistedSettings(Path path) {
        try {
            Identity identity = new IdentityFile(path).read();
            String address = identity.initialMembers().stream()
                    .filter(member -> member.id() == identity.id())
                    .map(Participant::address)
                    .findFirst()
                    .orElse(null);
            return Optional.of(new PersistedSettings(identity.name(), identity.token(), address));
        } catch (IOException | StartRefusedException none) {
            return Optional.empty();
        }
    }

    /** Returns the entries of a data directory that hold a copy of a store which is not in use, such as the evidence of a repair. */
    public static List<Path> unusedCopies(Path path) throws IOException {
        List<Path> copies = new ArrayList<>();
        for (String name : DurableFiles.names(path)) {
            boolean isCopy = DirectoryReset.isSetAside(name)
                    || Set.of(CORRUPT_STORE, RepairEvidence.NAME, INCOMING, RESTORED, DirectorySwap.NEXT)
                            .contains(name);
            if (isCopy
                    && Files.isDirectory(path.resolve(name))
                    && !DurableFiles.names(path.resolve(name)).isEmpty()) {
                copies.add(path.resolve(name));
            }
        }
        return copies;
    }

    /**
     * Returns whether the directory belongs to a peer that has bootstrapped or joined a cluster, and that is not running.
     * A directory on a failing disk is assumed to be one.
     */
    public static boolean isOfStoppedMember(Path path) {
        IdentityFile file = new IdentityFile(path);
        if (!Files.isDirectory(path) || !file.exists()) {
            return false;
        }
        try (FileChannel free = LockFiles.tryExclusive(path.resolve(LOCK))) {
            return free != null && file.read().phase() != Phase.NEW;
        } catch (StartRefusedException | AccessDeniedException unusable) {
            return false;
        } catch (IOException failingDisk) {
            return true;
        }
    }

    static StartRefusedException unusable(Path path, IOException cause) {
        String advice = cause instanceof AccessDeniedException
                ? "; the user " + System.getProperty("user.name") + " must be able to read and write it"
                : "";
        return new StartRefusedException("cannot use the data directory " + path + ": " + cause + advice, cause);
    }

    public static FileChannel lock(Path path) throws IOException, StartRefusedException {
        FileChannel channel = LockFiles.tryExclusive(path.resolve(LOCK));
        if (channel == null) {
            throw new StartRefusedException("another process uses the data directory " + path
                    + ", or this process has already opened it. Stop the peer that uses it first; nothing was changed");
        }
        return channel;
    }

    private static Identity read(IdentityFile file, Path path) throws IOException, StartRefusedException {
        try {
            return file.read();
        } catch (StartRefusedException e) {
            throw new StartRefusedException(e.getMessage() + ". " + RecoveryAdvice.reset(path), e);
        }
    }

    private static Identity existingIdentity(IdentityFile file, Path path, String name, String token)
            throws IOException, StartRefusedException {
        Identity identity = read(file, path);
        if (identity.phase() == Phase.NEW
                && !(identity.name().equals(name) && identity.token().equals(token))) {
            // This peer has not voted or acknowledged anything, so it can start over. Its first startup may have failed
            // because of a mistyped name or token.
            return newIdentity(name, token);
        }
        if (!identity.name().equals(name)) {
            throw new StartRefusedException("the data directory " + path + " belongs to the peer '" + identity.name()
                    + "', not to '" + name + "'; correct --data-dir or --name");
        }
        if (!identity.token().equals(token)) {
            throw new StartRefusedException("the data directory " + path + " belongs to the cluster with token '"
                    + identity.token() + "', not to '" + token + "'; correct --data-dir or --initial-cluster-token");
        }
        if (Files.exists(path.resolve(HISTORY_CONFLICT))) {
            throw new StartRefusedException(Files.readString(path.resolve(HISTORY_CONFLICT)));
        }
        if (identity.phase() == Phase.REMOVED) {
            throw new StartRefusedException("the data directory " + path
                    + " belongs to a peer that was removed from its cluster;"
                    + " to add it again, run `" + RecoveryAdvice.resetCommand(path) + "` and `cairn member add "
                    + ShellWord.of(name)
                    + " --peer-urls=URL`, then start it with --initial-cluster-state=existing");
        }
        return identity;
    }

    /**
     * Rejects a directory with unexpected files. Runs before anything is created in it, since it may belong to another
     * application.
     */
    private static void requireNoForeignFiles(Path path) throws IOException, StartRefusedException {
        List<String> others = contents(path);
        if (new DirectorySwap(path).isInterrupted()) {
            throw new StartRefusedException(
                    "the recovery of " + path + " has not finished; repeat `cairn recover standby`");
        }
        if (others.equals(List.of(RESTORED))) {
            throw new StartRefusedException(
                    "a restore into the data directory " + path + " has not finished; wait for it, or run it again");
        }
        if (!others.isEmpty() && !new IdentityFile(path).exists() && !DirectoryReset.isComplete(path)) {
            throw new StartRefusedException("the data directory " + path + " has no identity but holds " + others.get(0)
                    + (DirectoryReset.isOfPeer(path)
                            ? ": this peer must not vote with these files. " + RecoveryAdvice.reset(path)
                            : ", which may be another program's; nothing was changed. Choose another --data-dir"));
        }
    }

    /** Returns the names of the entries that keep a directory from counting as empty. */
    public static List<String> contents(Path path) throws IOException {
        return DurableFiles.names(path).stream()
                .filter(name -> !isIgnoredWhenNew(name))
                .toList();
    }

    /** Returns whether this entry of a data directory is part of its peer's state. */
    static boolean isState(String name) {
        return STATE.contains(name);
    }

    private static boolean isIgnoredWhenNew(String name) {
        return IGNORED_WHEN_NEW.contains(name) || INSTALLER_FILES.contains(name) || DirectoryReset.isSetAside(name);
    }

    private static Identity newIdentity(String name, String token) {
        return new Identity(Identity.randomId(), name, token, Phase.NEW, 0, List.of(), 0, 0);
    }

    public Identity identity() {
        return identity;
    }

    /**
     * Records the list of initial members, which irrevocably commits this peer to bootstrapping a cluster with them.
     */
    public void acceptInitialMembers(long clusterId, List<Participant> initialMembers) throws IOException {
        save(identity.withInitialMembers(clusterId, initialMembers));
    }

    /** Joins a cluster to replace this peer's lost identity. */
    public void join(long clusterId, List<Participant> members) throws IOException {
        save(identity.joining(clusterId, members));
    }

    /** Accepts an invitation: this directory takes the reserved id, unless another directory already has. */
    public void acceptInvitation(long clusterId, List<Participant> members, long invitedId) throws IOException {
        save(identity.invited(clusterId, members, invitedId));
    }

    /** Records that this peer's membership is certain. See {@link Phase#LISTED}. */
    public void markListed() throws IOException {
        save(identity.in(Phase.LISTED));
    }

    /** See {@link EtcdOrigin}. */
    public void markAsFromEtcd() throws IOException {
        EtcdOrigin.mark(path);
    }

    /** Records that the peer was removed from its cluster, which makes the directory unusable. */
    public void markRemoved() throws IOException {
        save(identity.in(Phase.REMOVED));
    }

    /** Records that other peers may now rely on this peer's votes and acknowledgements. */
    public void markStarted() throws IOException {
        save(identity.in(Phase.STARTED));
    }

    private void save(Identity next) throws IOException {
        identityFile.write(next);
        identity = next;
    }

    /** Returns recovery instructions for an operator, for use when this directory is unusable. */
    public String remedy() {
        return RecoveryAdvice.reset(path);
    }

    /** Returns the exception to throw for an I/O error that occurred while the directory was being opened. */
    public StartRefusedException unreadable(Exception cause) {
        if (cause instanceof UnsupportedRocksDbException) {
            return new StartRefusedException("cannot start: " + cause.getMessage(), cause);
        }
        return cause instanceof AccessDeniedException denied
                ? unusable(path, denied)
                : new StartRefusedException(
                        "cannot open the data directory: " + cause.getMessage() + ". "
                                + RecoveryAdvice.replaceDisk(path),
                        cause);
    }

    /** Makes the next startup verify the whole store before using it. */
    public void markSuspect(String reason) throws IOException {
        writeMarker(path.resolve(SUSPECT), reason);
    }

    /** Makes every later startup fail with this message. */
    public void markHistoryConflict(String reason) throws IOException {
        writeMarker(historyConflictMarker(), reason);
    }

    private void writeMarker(Path marker, String reason) throws IOException {
        try {
            DurableFiles.write(marker, reason.getBytes(StandardCharsets.UTF_8));
        } finally {
            // A full disk may have no space for the reason, but an empty marker also takes effect.
            DurableFiles.sync(path);
        }
    }

    public Path historyConflictMarker() {
        return path.resolve(HISTORY_CONFLICT);
    }

    public boolean isSuspect() {
        return Files.exists(path.resolve(SUSPECT));
    }

    /** Makes the next startup replace the store and the snapshots with the majority's data. */
    public void markDiverged(DivergenceMarker divergenceMarker) throws IOException {
        divergenceMarker.write(path.resolve(DIVERGENCE_MARKER));
    }

    @Nullable
    public DivergenceMarker divergenceMarker() throws IOException {
        return DivergenceMarker.read(path.resolve(DIVERGENCE_MARKER));
    }

    /**
     * Returns the members whose data this peer has copied. Call only once this peer's id is final, that is, after an
     * invitation has been looked up.
     */
    public CopySources copySources() throws IOException {
        if (copySources == null) {
            copySources = new CopySources(path.resolve(COPY_SOURCES), identity.id());
        }
        return copySources;
    }

    public RepairEvidence evidence() {
        return RepairEvidence.in(path);
    }

    /**
     * Deletes the markers of {@link #markSuspect} and {@link #markDiverged}. Call after the store was verified or
     * rebuilt.
     */
    public void clearSuspect() throws IOException {
        Files.deleteIfExists(path.resolve(SUSPECT));
        Files.deleteIfExists(path.resolve(DIVERGENCE_MARKER));
        DurableFiles.sync(path);
    }

    /** Returns the directory in which a corrupt store is kept until the repair is complete. */
    public Path corruptStore() {
        return path.resolve(CORRUPT_STORE);
    }

    public Path path() {
        return path;
    }

    /** Returns the file that records what the initial members of a restored cluster agreed on. */
    public Path initialCluster() {
        return path.resolve(INITIAL_CLUSTER);
    }

    /**
     * Cleans up after a crash during the bootstrap of a restored cluster. Deletes the partial results if the bootstrap
     * had not taken effect, and the restored data if it had.
     */
    public void discardInterruptedBootstrap() throws IOException {
        if (identity.phase() == Phase.SEEDED) {
            DurableFiles.delete(snapshots());
            Files.deleteIfExists(initialCluster());
        } else if (identity.phase() == Phase.RESTORED) {
            DurableFiles.delete(path.resolve(RESTORED));
        }
    }

    public Path raft() {
        return path.resolve(RAFT);
    }

    public Path store() {
        return path.resolve(STORE);
    }

    public Path snapshots() {
        return path.resolve(SNAPSHOTS);
    }

    public Path incoming() {
        return path.resolve(INCOMING);
    }

    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
