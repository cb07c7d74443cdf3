package io.cairn.chaos.check;

import com.google.protobuf.Message;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrantResponse;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The grants, renewals and revocations of one lease. Times use the history's clock. */
final class LeaseHistory {
    /** The lease must not end before this time, unless it is revoked. */
    long safeUntil = Long.MIN_VALUE;

    /** The time at which the last grant or renewal that may have been applied returned. */
    long renewed = Long.MIN_VALUE;

    long ttl;

    /** When the first possibly applied revocation was sent. */
    long revoked = Long.MAX_VALUE;

    /** When its grant was acknowledged. */
    long granted = Long.MAX_VALUE;

    private LeaseHistory() {}

    static Map<Long, LeaseHistory> all(History history) {
        Map<Long, LeaseHistory> histories = new HashMap<>();
        for (Invocation operation : history.operations()) {
            if (operation.outcome() instanceof Completion.Refused) {
                continue;
            }
            Message request = operation.request();
            Message response = Responses.of(operation).orElse(request);
            if (request instanceof LeaseGrantRequest) {
                grant(operation, response, histories);
            } else if (request instanceof LeaseKeepAliveRequest keepAlive) {
                of(keepAlive.getID(), histories).renew(operation, response);
            } else if (request instanceof LeaseRevokeRequest revoke) {
                LeaseHistory recorded = of(revoke.getID(), histories);
                recorded.revoked = Math.min(recorded.revoked, operation.called());
            }
        }
        return histories;
    }

    private static LeaseHistory of(long id, Map<Long, LeaseHistory> histories) {
        return histories.computeIfAbsent(id, first -> new LeaseHistory());
    }

    private static void grant(Invocation operation, Message response, Map<Long, LeaseHistory> histories) {
        if (response instanceof LeaseGrantResponse granted) {
            LeaseHistory recorded = of(granted.getID(), histories);
            recorded.granted = operation.returned();
            recorded.lives(operation, granted.getTTL());
        } else if (response instanceof LeaseGrantRequest requested) {
            LeaseHistory recorded = of(requested.getID(), histories);
            recorded.ttl = Math.max(recorded.ttl, nanos(requested.getTTL()));
            recorded.renewed = Math.max(recorded.renewed, operation.returned());
        }
    }

    private void renew(Invocation operation, Message response) {
        if (response instanceof LeaseKeepAliveResponse kept && kept.getTTL() > 0) {
            lives(operation, kept.getTTL());
        } else if (response instanceof LeaseKeepAliveRequest) {
            renewed = Math.max(renewed, operation.returned());
        }
    }

    private void lives(Invocation operation, long seconds) {
        ttl = Math.max(ttl, nanos(seconds));
        safeUntil = Math.max(safeUntil, operation.called() + nanos(seconds));
        renewed = Math.max(renewed, operation.returned());
    }

    private static long nanos(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
