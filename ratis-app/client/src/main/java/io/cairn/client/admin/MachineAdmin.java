package io.cairn.client.admin;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.machine.ActivateRequest;
import io.cairn.api.machine.ActivateResponse;
import io.cairn.api.machine.ImportKeysRequest;
import io.cairn.api.machine.MachineAdminGrpc;
import io.cairn.api.machine.MachineKeysRequest;
import io.cairn.api.machine.MachineKeysResponse;
import io.cairn.api.machine.MachineStatusRequest;
import io.cairn.api.machine.MachineTimersRequest;
import io.cairn.api.machine.ReloadRequest;
import io.cairn.api.machine.ResolveFailedTimersRequest;
import io.cairn.api.machine.ResolveFailedTimersResponse;
import io.cairn.api.machine.ResumeRequest;
import io.cairn.api.machine.SkipRequest;
import io.cairn.api.machine.SkipResponse;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Connections;
import io.cairn.client.internal.Failover;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Deploys, inspects and recovers the cluster's state machine. All methods require the root role. They block and report
 * failures as described in {@link io.cairn.client.Kv}. If the state of the cluster does not allow a call, the call
 * fails with FAILED_PRECONDITION and a message that explains what to do. Thread-safe.
 *
 * <pre>{@code
 * // After replacing the --state-machine file on every peer:
 * MachineAdmin.Activated code = client.machineAdmin().reload();
 * System.out.println(code.name() + " " + code.checksum());
 * }</pre>
 */
public final class MachineAdmin {
    /**
     * The timeout for a reload. A peer may take up to a minute to compile and load the file, and then replicates it.
     */
    private static final Duration RELOAD_TIMEOUT = Duration.ofMinutes(2);

    private final Calls calls;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#machineAdmin()}. */
    public MachineAdmin(Calls calls) {
        this.calls = calls;
    }

    /**
     * The result of activating state machine code.
     *
     * @param name the state machine's name
     * @param checksum the SHA-256 of the file whose code is now active, in hexadecimal
     * @param previous the checksum of the previously active code, or empty if there was none. It equals
     *     {@code checksum} if nothing has changed.
     * @param unchecked a description of each part of the state machine's data that the code was not checked against
     */
    public record Activated(String name, String checksum, String previous, List<String> unchecked) {
        public Activated {
            unchecked = List.copyOf(unchecked);
        }

        private static Activated of(ActivateResponse wire) {
            return new Activated(
                    wire.getName(), wire.getChecksum(), wire.getPreviousChecksum(), wire.getUncheckedList());
        }
    }

    /**
     * A page of the state machine's own keys.
     *
     * @param keys the keys with their values
     * @param more whether more keys have the prefix
     */
    public record KeyPage(List<Map.Entry<Bytes, Bytes>> keys, boolean more) {}

    /** A pending or failed timer. */
    public record Timer(Bytes id, Instant due) {}

    /**
     * Returns the status of the state machine. This method works without a leader, and while a call of the state
     * machine is blocking all writes.
     */
    public MachineStatus status() {
        return Calls.await(calls.read(
                MachineAdminGrpc.getStatusMethod(), MachineStatusRequest.getDefaultInstance(), MachineStatus::of));
    }

    /**
     * Makes the peers read their {@code --state-machine} files again, and activates the code if the files are
     * identical. Commands that are submitted afterwards run with the new code. If the state machine was suspended after
     * a stall and the code has changed, the state machine resumes. The timeout of this call is two minutes.
     * The call rejects code that keeps state in its fields, or that cannot read the stored keys and timers.
     */
    public Activated reload() {
        return reload(false);
    }

    /** Like {@link #reload}, but also activates code that cannot read the stored data. That code may lose data. */
    @Preview
    public Activated forceReload() {
        return reload(true);
    }

    private Activated reload(boolean force) {
        return Activated.of(Calls.await(calls.anywhere(
                MachineAdminGrpc.getReloadMethod(),
                ReloadRequest.newBuilder().setForce(force).build(),
                Metadata::new,
                Failover.Effect.EACH_TIME,
                RELOAD_TIMEOUT)));
    }

    /**
     * Like {@link #reload}, but activates code that the cluster has already stored, for example to roll back.
     *
     * @param checksum a prefix of a {@link MachineStatus.Code#checksum}
     */
    public Activated activate(String checksum) {
        return activate(checksum, false);
    }

    /** Like {@link #activate}, but also activates code that cannot read the stored data. That code may lose data. */
    @Preview
    public Activated forceActivate(String checksum) {
        return activate(checksum, true);
    }

    private Activated activate(String checksum, boolean force) {
        return Activated.of(Calls.await(calls.anywhere(
                MachineAdminGrpc.getActivateMethod(),
                ActivateRequest.newBuilder()
                        .setChecksum(checksum)
                        .setForce(force)
                        .build(),
                Metadata::new,
                Failover.Effect.EACH_TIME,
                RELOAD_TIMEOUT)));
    }

    /**
     * Resumes a suspended state machine. If the members' data has diverged, this call only selects the member whose
     * data to keep. The state machine then resumes once the other members have fetched that data, which {@link #status}
     * shows.
     *
     * @param from the name or hexadecimal ID of the member whose data to keep. It may be empty if all members have the
     *     same data.
     */
    public void resume(String from) {
        Calls.await(calls.write(
                MachineAdminGrpc.getResumeMethod(),
                ResumeRequest.newBuilder().setFrom(from).build(),
                response -> response));
    }

    /**
     * Skips the Raft log entry in which a call of the state machine is stuck, and returns the entry's index. The call
     * must have stalled on a majority, including every voter that responds. This method does not wait for members that
     * are down. If such a member has applied the entry, the results that it returned to clients are lost.
     */
    public long skip() {
        return Calls.await(calls.write(
                MachineAdminGrpc.getSkipMethod(), SkipRequest.getDefaultInstance(), SkipResponse::getIndex));
    }

    /**
     * Reads a page of the state machine's own keys from one peer. A page contains at most about 1 MiB.
     *
     * @param from the first key to return, or empty to start at the first key with the prefix
     * @param limit the maximum number of keys, or 0 for as many as fit into the page
     * @param keysOnly whether to omit the values
     */
    public KeyPage keys(Bytes prefix, Bytes from, int limit, boolean keysOnly) {
        return Calls.await(calls.read(
                MachineAdminGrpc.getKeysMethod(), request(prefix, from, limit, keysOnly), MachineAdmin::page));
    }

    private static MachineKeysRequest request(Bytes prefix, Bytes from, int limit, boolean keysOnly) {
        return MachineKeysRequest.newBuilder()
                .setPrefix(Wire.toWire(prefix))
                .setFrom(Wire.toWire(from))
                .setLimit(limit)
                .setKeysOnly(keysOnly)
                .build();
    }

    private static KeyPage page(MachineKeysResponse wire) {
        return new KeyPage(
                wire.getKeysList().stream()
                        .map(key -> Map.entry(Wire.fromWire(key.getKey()), Wire.fromWire(key.getValue())))
                        .toList(),
                wire.getMore());
    }

    /**
     * Like {@link #keys}, but passes all pages to the consumer, on the calling thread. They are from one state of one
     * peer, while writes continue. The call fails if that peer does, or if the consumer takes more than a minute for a page.
     * The request timeout applies to each page.
     *
     * @param limit the maximum number of keys, or 0 for all
     * @return whether the limit has left out keys
     */
    @Preview
    public boolean exportKeys(Bytes prefix, int limit, boolean keysOnly, Consumer<KeyPage> pages)
            throws InterruptedException {
        // This call finds a peer that works, and is often enough.
        KeyPage page = keys(prefix, Bytes.EMPTY, limit, keysOnly);
        if (!page.more() || page.keys().size() == limit) {
            pages.accept(page);
            return page.more();
        }
        Connections connections = calls.connections();
        Endpoint peer = connections.current();
        BlockingClientCall<?, MachineKeysResponse> stream = MachineAdminGrpc.newBlockingV2Stub(connections.to(peer))
                .exportKeys(request(prefix, Bytes.EMPTY, limit, keysOnly));
        try {
            for (MachineKeysResponse next;
                    (next = stream.read(calls.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)) != null; ) {
                page = page(next);
                pages.accept(page);
            }
            return page.more();
        } catch (StatusException e) {
            throw connections.failureAt(peer, e.getStatus(), true, false);
        } catch (TimeoutException e) {
            throw connections.failureAt(peer, io.grpc.Status.DEADLINE_EXCEEDED.withCause(e), true, false);
        } finally {
            stream.cancel("the export has ended", null);
        }
    }

    /**
     * Adds keys of the state machine in one atomic write, without calling its code. Keys that already have the given value
     * are skipped. The request may be as large as {@code --max-request-bytes}.
     *
     * @throws io.cairn.client.CairnException of the kind REJECTED if a key has another value
     */
    @Preview
    public void importKeys(List<Map.Entry<Bytes, Bytes>> keys) {
        ImportKeysRequest.Builder request = ImportKeysRequest.newBuilder();
        keys.forEach(key ->
                request.addKeysBuilder().setKey(Wire.toWire(key.getKey())).setValue(Wire.toWire(key.getValue())));
        Calls.await(calls.anywhere(
                MachineAdminGrpc.getImportKeysMethod(),
                request.build(),
                Metadata::new,
                Failover.Effect.NONE,
                calls.requestTimeout()));
    }

    /**
     * Returns the pending timers with the earliest due times.
     *
     * @param limit the maximum number of timers, from 1 to 1,000
     */
    public List<Timer> timers(int limit) {
        return timers(limit, false);
    }

    /**
     * Returns the timers that have failed and are waiting for a retry, in the order in which they were due.
     *
     * @param limit the maximum number of timers, from 1 to 1,000
     */
    public List<Timer> failedTimers(int limit) {
        return timers(limit, true);
    }

    /** Reschedules all failed timers, and returns their number. Activating different code also reschedules them. */
    public long retryFailedTimers() {
        return resolveFailedTimers(false);
    }

    /** Deletes all failed timers without running them, and returns their number. */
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
