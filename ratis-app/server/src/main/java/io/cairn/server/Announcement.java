package io.cairn.server;

import io.cairn.server.budget.Requester;
import io.cairn.server.config.HostPort;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.contract.Proposals;
import io.cairn.statemachine.Member;
import io.cairn.statemachine.command.Command.PublishMember;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Publishes this peer's name and URLs to the member table, retrying until it succeeds. */
final class Announcement {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    private final Proposals proposals;
    private final Store store;
    private final PeerConfig config;
    private final long id;

    Announcement(PeerConfig config, long id, Proposals proposals, Store store) {
        this.config = config;
        this.id = id;
        this.proposals = proposals;
        this.store = store;
    }

    /** Blocks until the member table has this peer's current name and URLs. */
    void make() throws InterruptedException {
        for (PublishMember command = command(); !isMade(command); command = command()) {
            try {
                proposals.propose(command, Requester.CLUSTER).get(ANSWER_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // No leader yet, or the leader was just lost; retry.
                TimeUnit.NANOSECONDS.sleep(RETRY_AFTER.toNanos());
            }
        }
    }

    private PublishMember command() {
        return new PublishMember(id, config.name(), List.of(peerUrl()), config.advertiseClientUrls());
    }

    /** The data directory knows only the first address; {@code member update} may have changed it since. */
    private String peerUrl() {
        HostPort advertised = config.advertisePeer();
        try (View view = store.view()) {
            return view.configuration().current().stream()
                    .filter(member -> config.advertisePeerKept() && member.id() == id)
                    .map(member -> (advertised.secure() ? "https://" : "http://") + member.address())
                    .findFirst()
                    .orElse(advertised.url());
        }
    }

    private boolean isMade(PublishMember command) {
        try (View view = store.view()) {
            return view.members().stream().anyMatch(member -> isPublished(command, member));
        }
    }

    private static boolean isPublished(PublishMember command, Member m) {
        return m.id() == command.id()
                && m.name().equals(command.name())
                && m.peerUrls().equals(command.peerUrls())
                && m.clientUrls().equals(command.clientUrls());
    }
}
