package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.consensus.Requester;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.MachineFileRequest;
import io.cairn.protocol.MachineFileResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.server.rpc.Replies;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.machine.ActivateCode;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the code of a running cluster. The code comes from this peer's own file or from the store, never from the
 * caller. Calls fail with {@link MachineStateException} if they changed nothing. Thread-safe; never blocks.
 */
final class Deployment {
    /**
     * The timeout for a member to read and hash its file. Even the largest file takes a fraction of this time,
     * including the wait for a compilation.
     */
    private static final Duration FILE_TIMEOUT = Duration.ofSeconds(20);

    /**
     * A change of the active code.
     *
     * @param previous the code that was active before; null if there was none
     * @param unchecked the parts of the stored data that the code was not checked against
     */
    record Change(MachineCode code, @Nullable MachineCode previous, List<String> unchecked) {}

    private final ConfiguredMachine own;
    private final ReplicatedStore replicated;
    private final PeerNetwork network;
    private final Supplier<CompletableFuture<MachineReports>> reports;
    private final Executor blocking;

    /** Starts serving the other members' requests. */
    Deployment(
            ConfiguredMachine own,
            ReplicatedStore replicated,
            Supplier<CompletableFuture<MachineReports>> reports,
            Executor blocking) {
        this.reports = reports;
        this.own = own;
        this.replicated = replicated;
        this.network = replicated.network();
        this.blocking = blocking;
        network.service()
                .serve(
                        CallCase.MACHINE_FILE,
                        request -> readFile().thenApply(PeerResponse.newBuilder()::setMachineFile));
    }

    private CompletableFuture<MachineFileResponse> readFile() {
        Path path = own.path();
        if (path == null) {
            return CompletableFuture.completedFuture(MachineFileResponse.getDefaultInstance());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return MachineFileResponse.newBuilder()
                                .setChecksum(MachineFile.checksum(path))
                                .build();
                    } catch (IOException e) {
                        return MachineFileResponse.newBuilder()
                                .setError(path + ": " + e.getMessage())
                                .build();
                    }
                },
                blocking);
    }

    /**
     * Queries the members for the checksums of their files. The result omits members that do not respond. Never fails.
     */
    CompletableFuture<Map<Long, MachineFileResponse>> files(Set<Long> members) {
        Map<Long, MachineFileResponse> files = new ConcurrentHashMap<>();
        CompletableFuture<?>[] queries = members.stream()
                .map(member -> fileOf(member).thenAccept(file -> files.put(member, file)))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(queries).handle((done, failure) -> Map.copyOf(files));
    }

    private CompletableFuture<MachineFileResponse> fileOf(long member) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setMachineFile(MachineFileRequest.getDefaultInstance());
        return member == network.ownId()
                ? readFile()
                : network.calls().call(member, request, FILE_TIMEOUT).thenApply(PeerResponse::getMachineFile);
    }

    /**
     * Activates this peer's file. The other members' files must be the same, so that the result does not depend on
     * which peer receives the request. A member that is down gets the code from the Raft log.
     *
     * @param force whether to activate code that cannot read the stored data
     */
    CompletableFuture<Change> reload(boolean force) {
        return CompletableFuture.supplyAsync(this::load, blocking)
                .thenCompose(file -> requireSameFiles(file)
                        .thenApplyAsync(same -> checkData(file.code(), file.instance(), file.packed(), force), blocking)
                        .thenCompose(
                                unchecked -> change(file.code(), unchecked, () -> upload().activate(file, false))));
    }

    private CompletableFuture<Void> requireSameFiles(MachineFile file) {
        return reports.get()
                .thenCompose(up -> {
                    file.javaRelease().requireOn(up.received(), this::name);
                    return files(up.received().keySet());
                })
                .thenAccept(files -> files.forEach((member, theirs) -> requireSame(file.code(), member, theirs)));
    }

    /** Returns the parts of the stored data that were not checked. Blocks. */
    private List<String> checkData(MachineCode code, StateMachine machine, Bytes jar, boolean force) {
        if (isCurrent(code)) {
            return List.of();
        }
        try {
            return StoredDataCheck.run(machine, MachineJar.unpack(jar), replicated.store());
        } catch (MachineStateException | IOException failed) {
            if (force) {
                return List.of("the data after this problem, which was ignored: " + failed.getMessage());
            }
            throw new MachineStateException(
                    failed.getMessage() + "; see docs/guides/change-data.md, or add --force to activate it anyway");
        }
    }

    /** Returns whether this code is active, or was active when the backup was saved that the cluster began with. */
    private boolean isCurrent(MachineCode code) {
        MachineState state = replicated.store().status().machine();
        MachineCode current = state.source() == MachineState.Source.RESTORED
                ? state.kept().get(0).code()
                : state.active();
        return current != null
                && (current.checksum().equals(code.checksum()) || current.claimsToBeFrom(code.checksum()));
    }

    /**
     * Rejects a deployment if the state machine is embedded, because a peer with an embedded state machine stops when
     * stored code is activated.
     */
    private void requireNotEmbedded() {
        Store store = replicated.store();
        if (own.isEmbedded()
                || (store.status().versions().machine() != null
                        && store.status().machine().source() == MachineState.Source.PEERS)) {
            throw new MachineStateException(
                    "the state machine is embedded, so its code changes with the application; see `cairn upgrade"
                            + " finalize`");
        }
    }

    private MachineFile load() {
        requireNotEmbedded();
        Versions.Machine active = replicated.store().status().versions().machine();
        Path path = own.path();
        if (path == null) {
            throw new MachineStateException(name(network.ownId())
                    + " was started without --state-machine; restart it with that flag, or send the request"
                    + " to another peer");
        }
        try {
            MachineFile file = MachineFile.load(path);
            if (active != null && !active.name().equals(file.code().name())) {
                throw new MachineStateException(
                        "the cluster runs the state machine " + active.name() + ", and " + path + " has "
                                + file.code().name() + "; another state machine needs a new cluster, and a renamed"
                                + " class must override name() to return the old name");
            }
            String obstacle = upload().obstacle(file);
            if (obstacle != null) {
                throw new MachineStateException(obstacle);
            }
            own.requireDeployable(file, replicated.store().status().machine());
            return file;
        } catch (StartRefusedException e) {
            throw new MachineStateException(String.valueOf(e.getMessage()));
        }
    }

    private CodeUpload upload() {
        return new CodeUpload(replicated.store(), replicated);
    }

    private void requireSame(MachineCode code, long member, MachineFileResponse theirs) {
        if (!theirs.getError().isEmpty()) {
            throw new MachineStateException(name(member) + " cannot read " + theirs.getError());
        }
        if (!theirs.getChecksum().isEmpty() && !theirs.getChecksum().equals(code.checksum())) {
            throw new MachineStateException("the members' files differ: " + name(member) + " has "
                    + MachineCode.abbreviate(theirs.getChecksum()) + ", and " + name(network.ownId()) + " has "
                    + MachineCode.abbreviate(code.checksum()) + "; copy the same file to all of them");
        }
    }

    private String name(long member) {
        try (View view = replicated.local()) {
            return MachineMessages.name(view.members(), member);
        }
    }

    CompletableFuture<List<String>> loadFailures() {
        return CompletableFuture.supplyAsync(
                () -> Stream.of(storedCodeFailure(), fileFailure())
                        .flatMap(Optional::stream)
                        .toList(),
                blocking);
    }

    private Optional<String> storedCodeFailure() {
        try (View view = replicated.local()) {
            MachineCode code = view.machineState().active();
            if (code != null) {
                new CodeCache(null).get(code, () -> view.machine().code().jar(code));
            }
            return Optional.empty();
        } catch (MachineFailure unloadable) {
            return Optional.of(unloadable.getMessage() + "; deploy code that this release can load, or roll back");
        }
    }

    private Optional<String> fileFailure() {
        Path path = own.path();
        try {
            if (path != null) {
                MachineFile.load(path);
            }
            return Optional.empty();
        } catch (StartRefusedException unloadable) {
            return Optional.of(
                    name(network.ownId()) + " " + unloadable.getMessage()
                            + ". The cluster keeps running its stored code, but correct the file before the next `cairn machine reload`");
        }
    }

    /** Like {@link #reload}, but activates the stored code whose checksum begins with these digits. */
    CompletableFuture<Change> activate(String checksum, boolean force) {
        requireNotEmbedded();
        List<MachineCode> matching = replicated.store().status().machine().kept().stream()
                .map(MachineState.Kept::code)
                .filter(code -> !checksum.isEmpty() && code.checksum().startsWith(checksum))
                .collect(Collectors.toMap(MachineCode::checksum, code -> code, (newer, older) -> newer))
                .values()
                .stream()
                .toList();
        if (matching.size() != 1) {
            throw new MachineStateException("the cluster keeps " + (matching.isEmpty() ? "no code" : "several jars")
                    + " with that checksum; `cairn machine status` lists them");
        }
        MachineCode code = matching.get(0);
        return reports.get()
                .thenApplyAsync(up -> checkStored(code, up, force), blocking)
                .thenCompose(unchecked -> change(
                        code, unchecked, () -> replicated.propose(new ActivateCode(code, false), Requester.CLUSTER)));
    }

    /**
     * Checks that the running members can load the code, and then checks the data. The cluster may store code that an earlier version did not
     * validate, or that needs a different JDK.
     */
    private List<String> checkStored(MachineCode code, MachineReports up, boolean force) {
        Bytes jar;
        try (View view = replicated.local()) {
            jar = view.machine().code().jar(code);
        }
        try {
            StateMachine machine = new CodeCache(null).get(code, () -> jar);
            JavaRelease.of(MachineJar.unpack(jar)).requireOn(up.received(), this::name);
            return checkData(code, machine, jar, force);
        } catch (MachineFailure | IOException unloadable) {
            throw new MachineStateException(String.valueOf(unloadable.getMessage()));
        }
    }

    /**
     * Runs the activation unless the code is already active. Activating the code again would lift a suspension that the
     * same code has caused.
     */
    private CompletableFuture<Change> change(
            MachineCode code, List<String> unchecked, Supplier<CompletableFuture<Outcome>> activation) {
        Change change = new Change(code, replicated.store().status().machine().active(), unchecked);
        if (change.previous() != null && change.previous().checksum().equals(code.checksum())) {
            return CompletableFuture.completedFuture(change);
        }
        return activation.get().thenApply(Replies::accepted).thenApply(activated -> change);
    }
}
