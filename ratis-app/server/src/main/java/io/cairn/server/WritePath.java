package io.cairn.server;

import io.cairn.consensus.Proposals;
import io.cairn.server.metrics.MeteredProposals;
import io.cairn.server.rpc.AuthenticatedWrites;
import io.cairn.server.rpc.DuplicateWrites;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.Workers;
import java.util.List;
import java.util.function.UnaryOperator;

/** The steps that a write passes in the server, before consensus gets it. Each list begins with its first step. */
final class WritePath {
    private WritePath() {}

    /** Returns the entry for the writes of clients. */
    static Proposals ofCalls(Backend backend, ApiServer.Host host, Replies replies) {
        ReplicatedStore replicated = backend.replicated();
        return chain(
                List.of(
                        next -> new AuthenticatedWrites(next, replicated),
                        host.machineHost()::explaining,
                        next -> new DuplicateWrites(
                                next, replicated, client -> replies.lane(Workers.Lane.SMALL, client)),
                        next -> new MeteredProposals(next, host.metrics())),
                withinQuotas(backend));
    }

    /** Returns the entry for the commands of an embedding application. */
    static Proposals withinQuotas(Backend backend) {
        return chain(
                List.of(
                        backend.spaceMaintenance()::limitIdempotencyKeys,
                        backend.spaceMaintenance()::limitBytes,
                        backend.leases()::limitLeases),
                backend.replicated());
    }

    private static Proposals chain(List<UnaryOperator<Proposals>> steps, Proposals last) {
        Proposals next = last;
        for (UnaryOperator<Proposals> step : steps.reversed()) {
            next = step.apply(next);
        }
        return next;
    }
}
