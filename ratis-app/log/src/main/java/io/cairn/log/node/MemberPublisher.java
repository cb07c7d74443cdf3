package io.cairn.log.node;

import io.cairn.common.HostPort;
import io.cairn.log.LogOptions;
import io.cairn.log.Proposals;
import io.cairn.log.Requester;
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
record MemberPublisher(LogOptions options, List<String> clientUrls, long id, Proposals proposals, Store store) {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    /** Blocks until the member table has this peer's current name and URLs. */
    void publish() throws InterruptedException {
        for (PublishMember command = command(); !isMade(command); command = command()) {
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

    /** The data directory knows only the first address; {@code member update} may have changed it since. */
    private String peerUrl() {
        HostPort advertised = options.address().advertised();
        try (View view = store.view()) {
            return view.configuration().current().stream()
                    .filter(member -> options.address().kept() && member.id() == id)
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
