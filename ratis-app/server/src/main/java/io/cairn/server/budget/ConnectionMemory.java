package io.cairn.server.budget;

import io.cairn.common.WarningThrottle;
import io.cairn.consensus.ClientId;
import io.cairn.store.model.Tenant;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bytes that one connection holds of its port's budgets. The connection is closed if it stops making progress while
 * it holds bytes that other connections need. The accounts and {@link #abort} are thread-safe; everything else is
 * confined to the connection's event loop.
 */
public final class ConnectionMemory {
    /**
     * The timeout for a stalled transfer. A healthy client sends a request, or reads part of a response, much sooner.
     */
    public static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The timeout for handling a fully received request. It is longer than any read or write may take, so that an
     * election does not close connections.
     */
    private static final Duration HANDLING_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The number of bytes that a client must send or read to restart the stall timeout. Without a minimum, a client
     * could hold its share of a budget by sending an occasional byte.
     */
    private static final int PROGRESS_BYTES = 16 << 10;

    private static final long POLL_SECONDS = 1;

    /**
     * The number of calls that a connection may always have open, such as a watch, a lease keep-alive stream and one
     * more request.
     */
    private static final int CALLS_ALLOWED = 3;

    /** The maximum memory that a call may need and still count as one of the {@link #CALLS_ALLOWED} calls. */
    private static final long ALLOWED_CALL_BYTES = 12 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMemory.class);
    private static final WarningThrottle CLOSINGS = new WarningThrottle();
    private static final AttributeKey<ConnectionMemory> KEY = AttributeKey.valueOf(ConnectionMemory.class, "memory");

    private final Channel channel;
    private final InetAddress host;
    private final PortBudgets budgets;
    private final Account state;
    private final Account requests;
    private final Account buffers;
    private final Account responses;

    private final Set<Transfer> transfers = new HashSet<>();

    private final long openedNanos = System.nanoTime();

    /** The last caller who authenticated on this connection; null until one has. */
    private volatile @Nullable Tenant tenant;

    /**
     * The bytes that the connection has charged to its tenant's share. An idle connection is not charged, since it can
     * be closed at any time.
     */
    private long shareBytes;

    /** The size of the spool files that the client has yet to read. */
    private final AtomicLong spooledBytes = new AtomicLong();

    private boolean polling;
    private volatile boolean aborted;
    private volatile int calls;
    private volatile long idleSince = System.nanoTime();

    private ConnectionMemory(Channel channel, PortBudgets budgets) {
        this.channel = channel;
        this.budgets = budgets;
        this.host = ClientAddress.of(channel).getAddress();
        ClientId client = new ClientId.Connection(ClientAddress.of(channel));
        state = new Account(budgets.connections(), client);
        requests = new Account(budgets.requests(), client);
        buffers = new Account(budgets.buffers(), client);
        responses = new Account(budgets.responses(), client);
    }

    static ConnectionMemory attach(Channel channel, PortBudgets budgets) {
        ConnectionMemory memory = new ConnectionMemory(channel, budgets);
        channel.attr(KEY).set(memory);
        channel.closeFuture().addListener(closed -> memory.closeAccounts());
        return memory;
    }

    /** Returns the memory of a channel that was passed to {@link PortBudgets#admit}. */
    public static ConnectionMemory of(Channel channel) {
        return Objects.requireNonNull(channel.attr(KEY).get(), "the connection was not admitted");
    }

    public Account requests() {
        return requests;
    }

    public Account buffers() {
        return buffers;
    }

    public Account responses() {
        return responses;
    }

    public Spools spools() {
        return budgets.spools();
    }

    /**
     * Charges state that the connection keeps until it closes. Closes the connection immediately if the memory is not
     * available.
     */
    public void grow(long bytes) {
        if (!acquireState(bytes)) {
            abort("could not be admitted", state.budget());
        }
    }

    /** Charges the state of a call. Returns false if the call must be rejected. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes.
    public boolean beginCall(long bytes) {
        boolean admitted = calls < CALLS_ALLOWED && bytes <= ALLOWED_CALL_BYTES ? allow(bytes) : acquireState(bytes);
        calls += admitted ? 1 : 0;
        updateShare();
        return admitted;
    }

    /**
     * Releases the state of a call.
     *
     * @param bytes the size that was passed to {@link #beginCall}
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes.
    public void endCall(long bytes) {
        state.release(bytes);
        idleSince = System.nanoTime();
        calls--;
        updateShare();
    }

    /**
     * Attributes the connection to the caller of a call that has just begun, unless that caller is unauthenticated.
     * Returns false if the connection's user has more than its share of the open connections and calls. The call must
     * then be rejected.
     */
    public boolean admitCallOf(Tenant caller) {
        if (!caller.equals(Tenant.ANONYMOUS) && !caller.equals(tenant) && budgets.isLoginRequired()) {
            chargeShare(0);
            tenant = caller;
            updateShare();
        }
        return !isOverShare();
    }

    /**
     * Returns whether the connection's user holds more than its share of the open connections and calls. Thread-safe.
     */
    boolean isOverShare() {
        Tenant owner = tenant;
        return owner != null && !owner.equals(Tenant.ADMIN) && !budgets.shares().allows(owner, 0);
    }

    private void updateShare() {
        chargeShare(calls == 0 ? 0 : state.held());
    }

    private void chargeShare(long bytes) {
        Tenant owner = tenant;
        if (owner != null && bytes != shareBytes) {
            budgets.shares().charge(owner, bytes - shareBytes);
            shareBytes = bytes;
        }
    }

    /** Returns the connection's tenant, or null if no caller has authenticated on this connection. */
    @Nullable
    Tenant tenant() {
        return tenant;
    }

    public SendTurns turns() {
        return budgets.turns();
    }

    InetAddress host() {
        return host;
    }

    long openedNanos() {
        return openedNanos;
    }

    /** Returns the bytes that the connection holds of one of its port's budgets. Thread-safe. */
    long held(Budget budget) {
        return Stream.of(state, requests, buffers, responses)
                .filter(account -> account.budget() == budget)
                .mapToLong(Account::held)
                .findAny()
                .orElseGet(spooledBytes::get);
    }

    private boolean allow(long bytes) {
        state.charge(bytes);
        return true;
    }

    private boolean acquireState(long bytes) {
        while (!state.tryAcquire(bytes)) {
            if (aborted || !channel.isOpen() || !budgets.evictFor(this)) {
                return false;
            }
        }
        return true;
    }

    boolean isIdle() {
        return calls == 0;
    }

    long idleSince() {
        return idleSince;
    }

    /** Charges bytes that have already arrived or been produced, and closes the connection if it overdraws. */
    public void charge(Account account, long bytes) {
        if (!account.charge(bytes)) {
            abort("held too much memory", account.budget());
        }
    }

    /**
     * Starts the stall timeout for a request or response that holds bytes of the budget until the client has sent or
     * read it.
     */
    public Transfer begin(Budget budget) {
        return begin(budget, 0);
    }

    /** Like {@link #begin(Budget)}, for a response that is read from a spool. */
    public Transfer begin(Spool spool) {
        return begin(spool.budget(), spool.budget() == budgets.spools().disk() ? spool.size() : 0);
    }

    private Transfer begin(Budget budget, long diskBytes) {
        Transfer transfer = new Transfer(budget, diskBytes);
        spooledBytes.addAndGet(diskBytes);
        transfer.progress();
        transfers.add(transfer);
        pollLater();
        return transfer;
    }

    private void poll() {
        long now = channel.eventLoop().ticker().nanoTime();
        for (Transfer transfer : transfers) {
            if (now - transfer.deadline >= 0 && transfer.budget.isContended()) {
                abort("made no progress", transfer.budget);
                return;
            }
        }
        // Also limit the total time, or a client that makes just enough progress could hold a budget indefinitely.
        for (Budget budget : transfers.stream()
                .filter(transfer -> now - transfer.beganNanos >= HANDLING_TIMEOUT.toNanos())
                .map(transfer -> transfer.budget)
                .distinct()
                .toList()) {
            if (budget.isContended() && budgets.exceedsShare(tenant, budget)) {
                abort("was slow, its user exceeded the per-user share", budget);
                return;
            }
        }
        polling = false;
        pollLater();
    }

    private void pollLater() {
        if (!polling && !transfers.isEmpty() && channel.isOpen()) {
            polling = true;
            channel.eventLoop().schedule(this::poll, POLL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Closes the connection immediately. A graceful HTTP/2 shutdown would wait for the open calls to complete. */
    void abort(String why, Budget budget) {
        if (aborted || !channel.isOpen()) {
            return;
        }
        aborted = true;
        CLOSINGS.log(
                LOG::warn,
                "closing the connection of " + ClientAddress.of(channel) + " to the " + budgets.port() + " port: it "
                        + why + ", and the " + budget.name() + " budget is exhausted");
        state.close();
        channel.eventLoop().execute(() -> {
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (first != null) {
                first.close();
            }
        });
    }

    private void closeAccounts() {
        List.of(state, requests, buffers, responses).forEach(Account::close);
        updateShare();
    }

    /** A request or response in transit; see {@link #begin}. */
    public final class Transfer {
        private final Budget budget;
        private final long diskBytes;
        private final long beganNanos = channel.eventLoop().ticker().nanoTime();
        private long deadline;
        private long movedBytes;

        private Transfer(Budget budget, long diskBytes) {
            this.diskBytes = diskBytes;
            this.budget = budget;
        }

        /** Restarts the timeout. */
        public void progress() {
            allow(STALL_TIMEOUT);
        }

        /** Restarts the timeout once enough bytes have moved. */
        public void moved(long bytes) {
            movedBytes += bytes;
            if (movedBytes >= PROGRESS_BYTES) {
                progress();
            }
        }

        /** Marks the request as fully received, and starts the longer timeout in which the peer handles it. */
        public void received() {
            allow(HANDLING_TIMEOUT);
        }

        private void allow(Duration timeout) {
            movedBytes = 0;
            deadline = channel.eventLoop().ticker().nanoTime() + timeout.toNanos();
        }

        public void end() {
            if (transfers.remove(this)) {
                spooledBytes.addAndGet(-diskBytes);
            }
        }
    }
}
