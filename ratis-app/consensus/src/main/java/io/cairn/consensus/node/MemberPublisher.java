package io.cairn.consensus.node;

import io.cairn.common.HostPort;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Publishes this peer's name and URLs to the member table, retrying until it succeeds. */
record MemberPublisher(
        ConsensusOptions options, List<String> clientUrls, long id, Proposals proposals, ReplicatedState store) {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    /** Blocks until the member table has this peer's current name and URLs. */
    void publish() throws InterruptedException {
        for (PublishMember command = command(); !isApplied(command); command = command()) {
            try {
                proposals.propose(command, Requester.CLUSTER).get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // No leader yet, or the leader was just lost; retry.
                TimeUnit.NANOSECONDS.sleep(RETRY_AFTER.toNanos());
            }
        }
    }

    private PublishMember command() {
        return new PublishMember(id, options.name(), List.of(peerUrl()), clientUrls);
    }

    /**
     * Returns the peer URL to publish. The data directory knows only the original address; {@code member update} may
     * have changed it since.
     */
    private String peerUrl() {
        HostPort advertised = options.address().advertised();
        return store.cluster().configuration().current().stream()
                .filter(member -> options.address().kept() && member.id() == id)
                .map(member -> (advertised.secure() ? "https://" : "http://") + member.address())
                .findFirst()
                .orElse(advertised.url());
    }

    private boolean isApplied(PublishMember command) {
        return store.cluster().members().stream().anyMatch(member -> isPublished(command, member));
    }

    private static boolean isPublished(PublishMember command, Member m) {
        return m.id() == command.id()
                && m.name().equals(command.name())
                && m.peerUrls().equals(command.peerUrls())
                && m.clientUrls().equals(command.clientUrls());
    }
}
