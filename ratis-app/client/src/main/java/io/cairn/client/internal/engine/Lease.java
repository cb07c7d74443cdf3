package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The lease with which an engine holds its records. Only the cluster decides that it has ended. A new leader extends all
 * leases, so an outage of the cluster costs no job an attempt.
 */
final class Lease {
    /** The number of renewals per TTL. Three leave room for one that fails and one that is late. */
    private static final int RENEWALS = 3;

    private enum Phase implements State<Phase> {
        NONE,
        GRANTING,
        HELD,
        RENEWING,
        REVOKING;

        @Override
        public boolean leadsTo(Phase next) {
            return switch (this) {
                case NONE -> next == GRANTING;
                case GRANTING, RENEWING -> next == HELD || next == NONE;
                case HELD -> next == RENEWING || next == REVOKING;
                case REVOKING -> next == NONE;
            };
        }
    }

    private final Context context;
    private final EventLoop loop;
    private final Duration ttl;
    private final Outage outage;
    private Phase phase = Phase.NONE;
    private long id;
    private long renewAt;
    private long aliveUntil;

    Lease(Context context) {
        this.context = context;
        this.loop = context.loop();
        this.ttl = Duration.ofSeconds(context.settings().leaseSeconds());
        this.outage = new Outage(context);
    }

    /** Returns 0 if there is none. */
    long id() {
        return id;
    }

    Duration ttl() {
        return ttl;
    }

    /** Returns whether the lease was renewed within its TTL. Otherwise another instance may have the records. */
    boolean isAlive() {
        return id != 0 && !loop.isDue(aliveUntil);
    }

    boolean isNone() {
        return phase == Phase.NONE;
    }

    /** Obtains a lease, or renews it. */
    void acquire() {
        if (phase == Phase.NONE && !outage.isDelaying()) {
            phase = phase.to(Phase.GRANTING);
            long until = loop.after(ttl);
            loop.await(context.cluster().grant(ttl.toSeconds()), granted -> held(granted, until), failure -> {
                outage.failed(failure);
                ended();
            });
        }
        keep();
    }

    /** Renews the lease if there is one. The cluster restarts the TTL after the request was sent, so counting from then is safe. */
    void keep() {
        if (phase == Phase.HELD && loop.isDue(renewAt)) {
            phase = phase.to(Phase.RENEWING);
            long until = loop.after(ttl);
            loop.await(context.cluster().renew(id), _ -> held(id, until), this::notRenewed);
        }
    }

    private void held(long lease, long until) {
        phase = phase.to(Phase.HELD);
        id = lease;
        aliveUntil = until;
        renewAt = until - TimeUnit.NANOSECONDS.convert(ttl.minus(ttl.dividedBy(RENEWALS)));
        outage.ended();
    }

    private void notRenewed(CairnException failure) {
        if (failure.kind() == Kind.NOT_FOUND) {
            ended();
        } else {
            phase = phase.to(Phase.HELD);
            renewAt = loop.after(ttl.dividedBy(RENEWALS * RENEWALS));
            outage.failed(failure);
        }
    }

    /** Revokes the lease. If that fails, it expires. */
    void release() {
        outage.ended();
        if (phase == Phase.HELD) {
            phase = phase.to(Phase.REVOKING);
            loop.await(context.cluster().revoke(id), _ -> ended(), _ -> ended());
            id = 0;
        }
    }

    private void ended() {
        phase = phase.to(Phase.NONE);
        id = 0;
    }
}
