package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.internal.Calls;
import io.cairn.common.Bytes;
import java.time.Duration;

/**
 * Leader elections among clients. One candidate is the leader at a time, and the others wait in a queue. The elections
 * interoperate with {@code etcdctl elect}, jetcd and Go's {@code concurrency} package.
 *
 * <pre>{@code
 * LeaderCandidate candidate = LeaderElections.of(client).run("scheduler", "host-1", new ElectionListener() {
 *     public void elected(Leadership leadership) { scheduler.start(); }
 *     public void deposed(Leadership leadership) { scheduler.stop(); }
 *     public void ended(CairnException why) { log.error("left the election", why); }
 * });
 * }</pre>
 *
 * <p>Election names follow the same rules as lock names. See {@link Locks}.
 */
public final class LeaderElections {
    private final CairnClient client;
    private final Duration ttl;

    private LeaderElections(CairnClient client, Duration ttl) {
        this.client = client;
        this.ttl = ttl;
    }

    /** Returns the elections of this client's cluster, with a TTL of 10 s. The result is immutable and thread-safe. */
    public static LeaderElections of(CairnClient client) {
        return new LeaderElections(client, Locks.DEFAULT_TTL);
    }

    /**
     * Returns a copy with a different TTL (time to live), which is how long a crashed leader retains leadership. The
     * default is 10 seconds.
     *
     * @param timeToLive at least 1 second, in whole seconds. The cluster may grant more.
     */
    public LeaderElections ttl(Duration timeToLive) {
        return new LeaderElections(client, ContenderQueue.checkTtl(timeToLive));
    }

    /**
     * Blocks until this client is the leader. Fails like {@link Locks#acquire}.
     *
     * @param value the value to publish as leader, such as an address
     */
    public Leadership campaign(String name, String value) throws InterruptedException {
        LeasedKey own = queue(name)
                .enter(Bytes.utf8(value), ttl, ContenderQueue.FOREVER)
                .orElseThrow();
        return new Leadership(client, new HeldLock(own));
    }

    /**
     * Campaigns in the background. The candidate campaigns again whenever it loses leadership, until it is closed.
     *
     * @param value the value to publish as leader, as in {@link #campaign}
     */
    public LeaderCandidate run(String name, String value, ElectionListener listener) {
        queue(name);
        return new LeaderCandidate(name, () -> campaign(name, value), listener).start();
    }

    /** Reads the leader's key and published value. The result has one key, or none if there is no leader. */
    public GetResult leader(String name) {
        return Calls.await(queue(name).holder());
    }

    /**
     * Starts an observer that reports the current leader, and then changes of the leader or its value, until the
     * observer is closed.
     */
    public LeaderObserver observe(String name, LeaderListener listener) {
        return new LeaderObserver(client, name, queue(name), listener).start();
    }

    private ContenderQueue queue(String name) {
        return new ContenderQueue(client, name);
    }
}
