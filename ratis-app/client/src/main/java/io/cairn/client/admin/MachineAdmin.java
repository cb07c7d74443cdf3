package io.cairn.client.admin;

import io.cairn.api.machine.ActivateRequest;
import io.cairn.api.machine.ActivateResponse;
import io.cairn.api.machine.MachineAdminGrpc;
import io.cairn.api.machine.MachineKeysRequest;
import io.cairn.api.machine.MachineStatusRequest;
import io.cairn.api.machine.MachineTimersRequest;
import io.cairn.api.machine.ReloadRequest;
import io.cairn.api.machine.ResolveFailedTimersRequest;
import io.cairn.api.machine.ResolveFailedTimersResponse;
import io.cairn.api.machine.ResumeRequest;
import io.cairn.api.machine.SkipRequest;
import io.cairn.api.machine.SkipResponse;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Failover;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.grpc.Metadata;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Deploys, inspects and recovers the cluster's state machine. Needs the root role. Blocks and fails like
 * {@link io.cairn.client.Kv}; a call that the state of the cluster does not allow fails with FAILED_PRECONDITION, and a
 * message that says what to do. Thread-safe.
 */
public final class MachineAdmin {
    /** A peer compiles and loads the file, which it gives up after a minute, and then replicates it. */
    private static final Duration RELOAD_TIMEOUT = Duration.ofMinutes(2);

    private final Calls calls;

    /** Not part of the API; use {@link io.cairn.client.CairnClient#machineAdmin()}. */
    public MachineAdmin(Calls calls) {
        this.calls = calls;
    }

    /**
     * @param checksum the SHA-256 of the file of the code that is active now, in hexadecimal
     * @param previous that of the code before; empty if there was none, and equal to the checksum if nothing has
     *     changed
     */
    public record Activated(String name, String checksum, String previous) {
        private static Activated of(ActivateResponse wire) {
            return new Activated(wire.getName(), wire.getChecksum(), wire.getPreviousChecksum());
        }
    }

    /** @param more whether further keys have the prefix */
    public record KeyPage(List<Map.Entry<Bytes, Bytes>> keys, boolean more) {}

    /** A pending or failed timer. */
    public record Timer(Bytes id, Instant due) {}

    /** Works without a leader, and while a call of the state machine holds up all writes. */
    public MachineStatus status() {
        return Calls.await(calls.read(
                MachineAdminGrpc.getStatusMethod(), MachineStatusRequest.getDefaultInstance(), MachineStatus::of));
    }

    /**
     * Makes the peers read their {@code --state-machine} files again, and activates the code if the files are equal.
     * Commands that are submitted afterwards run with it. Ends a suspension after a stall, if the code has changed.
     */
    public Activated reload() {
        return Activated.of(Calls.await(calls.anywhere(
                MachineAdminGrpc.getReloadMethod(),
                ReloadRequest.getDefaultInstance(),
                Metadata::new,
                Failover.Effect.EACH_TIME,
                RELOAD_TIMEOUT)));
    }

    /**
     * Like {@link #reload}, for code that the cluster keeps.
     *
     * @param checksum the beginning of a {@link MachineStatus.Code#checksum}
     */
    public Activated activate(String checksum) {
        return Calls.await(calls.write(
                MachineAdminGrpc.getActivateMethod(),
                ActivateRequest.newBuilder().setChecksum(checksum).build(),
                Activated::of));
    }

    /**
     * Ends a suspension. If the members' data differs, this only chooses the copy: the suspension ends once the other
     * members have fetched it, which {@link #status} shows.
     *
     * @param from the name or hexadecimal id of the member whose copy counts; may be empty if the members' data is
     *     equal
     */
    public void resume(String from) {
        Calls.await(calls.write(
                MachineAdminGrpc.getResumeMethod(),
                ResumeRequest.newBuilder().setFrom(from).build(),
                response -> response));
    }

    /**
     * Skips the entry in which a call has stalled, without waiting for the members that are down, and returns its
     * index. If one of them has applied the entry, the results that it gave to clients are lost.
     */
    public long skip() {
        return Calls.await(calls.write(
                MachineAdminGrpc.getSkipMethod(), SkipRequest.getDefaultInstance(), SkipResponse::getIndex));
    }

    /**
     * Reads the state machine's own keys from one peer, about a MiB at most.
     *
     * @param from the first key to return; empty for the first with the prefix
     * @param limit 0 for no limit
     * @param keysOnly whether to leave the values empty
     */
    public KeyPage keys(Bytes prefix, Bytes from, int limit, boolean keysOnly) {
        MachineKeysRequest request = MachineKeysRequest.newBuilder()
                .setPrefix(Wire.toWire(prefix))
                .setFrom(Wire.toWire(from))
                .setLimit(limit)
                .setKeysOnly(keysOnly)
                .build();
        return Calls.await(calls.read(
                MachineAdminGrpc.getKeysMethod(),
                request,
                page -> new KeyPage(
                        page.getKeysList().stream()
                                .map(key -> Map.entry(Wire.fromWire(key.getKey()), Wire.fromWire(key.getValue())))
                                .toList(),
                        page.getMore())));
    }

    /**
     * Returns the timers that are due first.
     *
     * @param limit from 1 to 1,000
     */
    public List<Timer> timers(int limit) {
        return timers(limit, false);
    }

    /**
     * Returns the timers that have failed and wait for a retry, in the order in which they were due.
     *
     * @param limit from 1 to 1,000
     */
    @Preview
    public List<Timer> failedTimers(int limit) {
        return timers(limit, true);
    }

    /** Schedules all failed timers again, and returns their number. Activating other code does so too. */
    @Preview
    public long retryFailedTimers() {
        return resolveFailedTimers(false);
    }

    /** Deletes all failed timers without running them, and returns their number. */
    @Preview
    public long discardFailedTimers() {
        return resolveFailedTimers(true);
    }

    private long resolveFailedTimers(boolean discard) {
        return Calls.await(calls.write(
                MachineAdminGrpc.getResolveFailedTimersMethod(),
                ResolveFailedTimersRequest.newBuilder().setDiscard(discard).build(),
                ResolveFailedTimersResponse::getCount));
    }

    private List<Timer> timers(int limit, boolean failed) {
        return Calls.await(calls.read(
                MachineAdminGrpc.getTimersMethod(),
                MachineTimersRequest.newBuilder()
                        .setLimit(limit)
                        .setFailed(failed)
                        .build(),
                found -> found.getTimersList().stream()
                        .map(timer -> new Timer(Wire.fromWire(timer.getId()), Instant.ofEpochMilli(timer.getDueMs())))
                        .toList()));
    }
}
