package io.cairn.tools.restore;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DirectorySwap;
import io.cairn.consensus.directory.Identity;
import io.cairn.server.machine.MachineFile;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.FaultException;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.SurvivorReader.Depth;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Turns the data directory of a stopped learner into that of a new cluster's only member. The peer then starts with the settings
 * that it had. Blocks, and throws {@link ToolException} if it rejects the directory.
 */
public record StandbyRecovery(ToolListener listener) {
    /** A voter in another region accepts a connection within a few round trips. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** What is done if the old voters can still be reached. */
    public enum OldVoters {
        MUST_BE_GONE,
        IGNORED
    }

    /**
     * @param recovery empty if an earlier, interrupted call had done all but the last step
     * @param oldFiles the directory that has the peer's former state
     */
    public record Result(Optional<Recovery.Result> recovery, Path oldFiles) {}

    public Result run(Path directory, ReplayMachine code, OldVoters oldVoters) throws IOException {
        DirectorySwap swap = new DirectorySwap(directory.toAbsolutePath().normalize());
        try {
            Optional<Recovery.Result> recovery =
                    swap.isInterrupted() ? Optional.empty() : Optional.of(build(swap, code, oldVoters));
            return new Result(recovery, swap.run());
        } catch (StartRefusedException | FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }

    private Recovery.Result build(DirectorySwap swap, ReplayMachine code, OldVoters oldVoters) throws IOException {
        MachineFile machine = code.load();
        try (Survivors survivors = Survivors.read(List.of(swap.directory()), Depth.NEWEST_STATE, listener)) {
            Survivor standby = survivors.all().getFirst();
            if (!standby.isUsable() || standby.hasDiverged()) {
                throw new ToolException(swap.directory() + " cannot be used: " + String.join("; ", standby.problems())
                        + ". See `cairn recover inspect`, or restore a backup");
            }
            if (oldVoters == OldVoters.MUST_BE_GONE) {
                requireNoQuorum(standby);
            }
            standby.problems().forEach(listener::warn);
            Identity identity = standby.directory().identity();
            String address = standby.configuration()
                    .address(identity.id())
                    .orElseThrow(() -> new ToolException(
                            identity.name() + " is no member of its cluster; use `cairn recover commit`"));
            NewCluster cluster = NewCluster.member(identity.name() + "=" + address, identity.name(), swap.prepare())
                    .withToken(identity.token());
            Recovery.Plan plan =
                    new Recovery.Plan(DirectoryReport.of(standby, survivors), DataLoss.ofVoters(survivors), false);
            return new Recovery(listener).create(cluster, survivors, plan, machine);
        }
    }

    /** Two clusters that both accept writes are the worst outcome, and a mistaken command is its likeliest cause. */
    private static void requireNoQuorum(Survivor standby) {
        Configuration members = standby.configuration();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Map<Long, CompletableFuture<Boolean>> attempts = members.voterIds().stream()
                    .collect(Collectors.toMap(
                            id -> id,
                            id -> CompletableFuture.supplyAsync(
                                    () -> accepts(members.address(id).orElseThrow()), threads)));
            Set<Long> running = attempts.entrySet().stream()
                    .filter(attempt -> attempt.getValue().join())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
            if (members.isMajority(running)) {
                throw new ToolException(
                        running.size() + " of the " + attempts.size() + " voters accept connections, so the old"
                                + " cluster may still accept writes; nothing was changed. Stop them, or add --force if they hang or this is a drill");
            }
        }
    }

    private static boolean accepts(String address) {
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    (int) CONNECT_TIMEOUT.toMillis());
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
