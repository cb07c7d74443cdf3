package io.cairn.server.budget;

import io.cairn.consensus.MemoryPlan;
import io.cairn.store.model.Tenant;
import io.netty.channel.Channel;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The budgets for all memory and spool files that the clients of one port can make a peer hold. Ports share no budget,
 * so that the clients of one port cannot use up the memory of another port. docs/reference/memory.md describes what
 * happens when each budget is exhausted. Thread-safe.
 */
public final class PortBudgets {
    /** The size of a connection's state in Netty and gRPC. */
    private static final long CONNECTION_BYTES = 12 << 10;

    /** The size of a connection's state, including the buffers of a TLS engine. */
    private static final long TLS_CONNECTION_BYTES = 32 << 10;

    /**
     * The memory limit of the metrics port, which applies separately to its connections and to its responses. This is
     * enough for a few hundred connections, or a dozen concurrent scrapes.
     */
    private static final long METRICS_PORT_BYTES = 4 << 20;

    private final String port;
    private final Budget connections;
    private final Budget requests;
    private final Budget buffers;
    private final Budget renewals;
    private final Budget responses;
    private final Spools spools;
    private final TenantShares shares;
    private final SendTurns turns = new SendTurns();
    private volatile BooleanSupplier loginRequired = () -> false;
    private final Set<ConnectionMemory> open = ConcurrentHashMap.newKeySet();

    /**
     * The memory limits of a port, in bytes.
     *
     * @param connections the limit for the state of connections and calls
     * @param requests the limit for requests, from their first byte until their response is sent
     * @param responses the limit for responses that clients have not read yet
     */
    public record Sizes(long connections, long requests, long responses) {}

    public PortBudgets(String port, Sizes sizes, SpoolDisk disk) {
        this.port = port;
        connections = new Budget("connections", sizes.connections());
        // A budget may be overdrawn to twice its limit, so each limit is at most half of the given size.
        requests = new Budget("requests", sizes.requests() / 2);
        buffers = new Budget("buffers", sizes.requests() / 4);
        renewals = new Budget("renewals", sizes.requests() / 8);
        responses = new Budget("responses", sizes.responses() / 2);
        spools = new Spools(responses, disk);
        shares = new TenantShares(sizes.connections());
    }

    public static PortBudgets ofClientPort(MemoryPlan plan, SpoolDisk disk) {
        Sizes sizes = new Sizes(plan.connectionBytes(), plan.requestBytes(), plan.responseBytes());
        return new PortBudgets("client", sizes, disk);
    }

    /** Returns the budgets of the metrics port, which accepts no request bodies. */
    public static PortBudgets ofMetricsPort(SpoolDisk disk) {
        return new PortBudgets("metrics", new Sizes(METRICS_PORT_BYTES, 0, METRICS_PORT_BYTES), disk);
    }

    /**
     * Sets the function that reports whether authentication is enabled. While it is enabled, a connection on which
     * nobody has logged in counts as unauthenticated.
     */
    public void requireLoginWhile(BooleanSupplier authenticationEnabled) {
        loginRequired = authenticationEnabled;
    }

    boolean isLoginRequired() {
        return loginRequired.getAsBoolean();
    }

    /**
     * Returns each tenant's use of the {@link #connections} budget. Only connections with open calls count, and each
     * counts for the tenant that authenticated on it.
     */
    TenantShares shares() {
        return shares;
    }

    public String port() {
        return port;
    }

    /** Returns the budget for the state of open connections and calls. */
    public Budget connections() {
        return connections;
    }

    /** Returns the budget for requests that have been admitted. */
    public Budget requests() {
        return requests;
    }

    /** Returns the budget for request data that arrived before the request was admitted, and for incomplete frames. */
    public Budget buffers() {
        return buffers;
    }

    /** Returns the budget for lease renewals that streams have in progress. */
    public Budget renewals() {
        return renewals;
    }

    /** Returns the budget for responses that are kept in memory. */
    public Budget responses() {
        return responses;
    }

    public Spools spools() {
        return spools;
    }

    public SendTurns turns() {
        return turns;
    }

    public List<Budget> all() {
        return List.of(connections, requests, buffers, renewals, responses, spools.disk());
    }

    /**
     * Charges a new connection to the budget, and registers it so that {@link ConnectionMemory#of} can find it. Closes
     * the connection if the budget is exhausted by connections that are all busy. Call it on the connection's event
     * loop.
     */
    public void admit(Channel channel, boolean tls) {
        ConnectionMemory memory = ConnectionMemory.attach(channel, this);
        memory.grow(tls ? TLS_CONNECTION_BYTES : CONNECTION_BYTES);
        open.add(memory);
        channel.closeFuture().addListener(closed -> open.remove(memory));
    }

    /**
     * Closes another connection to make room for the requester, and returns false if there is none to close. The first
     * of these rules that finds a connection applies:
     *
     * <ol>
     *   <li>If the unauthenticated connections exceed their share, close one of them.
     *   <li>Close the connection that has been idle longest.
     *   <li>Close the newest connection of another user who exceeds the per-user share.
     *   <li>If a login is required, close an unauthenticated connection.
     * </ol>
     *
     * <p>An unauthenticated connection is closed even if it is busy, because rejecting new connections instead would
     * prevent every login.
     */
    boolean evictFor(ConnectionMemory requester) {
        Optional<ConnectionMemory> victim = (exceedsShare(null, connections)
                        ? oldestUnauthenticated(requester)
                        : Optional.<ConnectionMemory>empty())
                .or(() -> open.stream()
                        .filter(other -> other != requester && other.isIdle())
                        .min(Comparator.comparingLong(ConnectionMemory::idleSince)))
                .or(() -> newestOverShare(requester))
                .or(() -> isLoginRequired() ? oldestUnauthenticated(requester) : Optional.empty());
        victim.filter(open::remove).ifPresent(evicted -> evicted.abort(reasonToEvict(evicted), connections));
        return victim.isPresent();
    }

    private static String reasonToEvict(ConnectionMemory connection) {
        if (connection.isIdle()) {
            return "was idle";
        }
        return connection.tenant() == null ? "had not logged in" : "belongs to a user who exceeded the per-user share";
    }

    /**
     * Returns the newest connection of another user who exceeds their share. Calls beyond the share are rejected, but
     * they stay charged until the client closes them, which the client may delay.
     */
    private Optional<ConnectionMemory> newestOverShare(ConnectionMemory requester) {
        return open.stream()
                .filter(other -> !Objects.equals(other.tenant(), requester.tenant()) && other.isOverShare())
                .max(Comparator.comparingLong(ConnectionMemory::openedNanos));
    }

    /**
     * Finds the host whose unauthenticated connections use the most memory, and returns the oldest of those
     * connections.
     */
    private Optional<ConnectionMemory> oldestUnauthenticated(ConnectionMemory requester) {
        return open.stream()
                .filter(other -> other != requester && other.tenant() == null)
                .collect(Collectors.groupingBy(ConnectionMemory::host))
                .values()
                .stream()
                .map(ofHost -> Map.entry(
                        Collections.min(ofHost, Comparator.comparingLong(ConnectionMemory::openedNanos)),
                        held(ofHost.stream(), connections)))
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    /**
     * Returns whether a tenant's connections hold more of a budget than the tenant may hold on an otherwise idle port.
     * This method takes linear time, so call it only during a shortage.
     *
     * @param tenant the tenant, or null for the connections on which nobody has authenticated
     */
    boolean exceedsShare(@Nullable Tenant tenant, Budget budget) {
        if (Tenant.ADMIN.equals(tenant) || !isLoginRequired()) {
            return false;
        }
        long held = held(open.stream().filter(connection -> Objects.equals(connection.tenant(), tenant)), budget);
        return !Objects.requireNonNullElse(tenant, Tenant.ANONYMOUS).mayHold(held, 0, budget.limit());
    }

    private static long held(Stream<ConnectionMemory> some, Budget budget) {
        return some.mapToLong(connection -> connection.held(budget)).sum();
    }
}
