package io.cairn.consensus.bootstrap;

import io.cairn.common.HostPort;
import io.cairn.common.ShellWord;
import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.PeerMember;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the invitation for a new directory, that is, the member id that {@code cairn member add} has reserved for
 * it. Runs before the peer opens anything, because the invitation determines the id and everything else depends on the
 * id.
 */
public final class InvitationLookup {
    private static final Logger LOG = LoggerFactory.getLogger(InvitationLookup.class);
    private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(200);

    /** How long to wait for the invitation. Members that just started may not have applied the invitation yet. */
    private static final Duration INVITATION_TIMEOUT = Duration.ofSeconds(10);

    /** How long to wait for any response. The cluster may be started by the same script at the same time. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    private final ConsensusOptions options;
    private final DataDirectory directory;
    private final HelloClient hello;
    private final Clock clock;

    /** @param calls a client that uses the directory's original id */
    public InvitationLookup(ConsensusOptions options, DataDirectory directory, PeerCalls calls, Clock clock) {
        this.options = options;
        this.directory = directory;
        this.hello = directory.identity().helloClient(calls, options.address().advertised());
        this.clock = clock;
    }

    /**
     * Waits for the invitation and accepts it. Does nothing if the directory has a cluster, is bootstrapping a cluster,
     * or replaces a lost directory.
     *
     * @throws StartRefusedException if the cluster has no invitation for this peer or does not respond
     */
    public void accept() throws StartRefusedException, IOException {
        if (!options.cluster().joining() || directory.identity().phase() != Identity.Phase.NEW) {
            return;
        }
        try {
            awaitInvitation();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private void awaitInvitation() throws StartRefusedException, IOException, InterruptedException {
        long start = clock.nanoTime();
        LogInterval logInterval = LogInterval.delayed(clock);
        Backoff backoff = new Backoff(RETRY_DELAY_MAX);
        long firstResponse = 0;
        while (true) {
            HelloResponse response = queryAll();
            if (response != null
                    && (!response.getStarted()
                            || acceptInvitation(response)
                            || HelloService.listsPredecessor(response, hello.self()))) {
                return;
            }
            long now = clock.nanoTime();
            firstResponse = response != null && firstResponse == 0 ? now : firstResponse;
            if (firstResponse != 0 && now - firstResponse > INVITATION_TIMEOUT.toNanos()) {
                throw new StartRefusedException("the cluster has no invitation for a peer at "
                        + options.address().advertised().url() + " and no member named '" + options.name()
                        + "'; add it first: `cairn member add " + ShellWord.of(options.name()) + " --peer-urls="
                        + ShellWord.of(options.address().advertised().url()) + "`");
            }
            if (now - start > REQUEST_TIMEOUT.toNanos() && firstResponse == 0) {
                throw new StartRefusedException(
                        "no peer of the existing cluster responded within " + REQUEST_TIMEOUT.toSeconds()
                                + " s; start one, or correct --initial-cluster, --initial-cluster-token or the peer's"
                                + " TLS settings. Tried: "
                                + options.cluster().members().values().stream()
                                        .map(HostPort::url)
                                        .toList());
            }
            if (logInterval.tryAcquire()) {
                LOG.info(
                        "waiting for an invitation by {}",
                        options.cluster().members().keySet());
            }
            clock.sleep(backoff.next());
        }
    }

    /**
     * Returns a response with this peer's invitation, or else the response of any member or restored peer; null if
     * there is none.
     */
    private @Nullable HelloResponse queryAll() throws IOException {
        HelloResponse some = null;
        for (HostPort other : options.cluster().members().values()) {
            HelloResponse response =
                    other.equals(options.address().advertised()) ? null : hello.tryCall(other.hostPort());
            if (response != null && response.getStarted()) {
                if (invitedId(response) != 0) {
                    return response;
                }
                some = response;
            } else if (some == null
                    && response != null
                    && response.getClusterId() == 0
                    && Bootstrap.isRestored(response)) {
                // The restored peer cannot bootstrap its cluster before this peer has opened its port and responded.
                some = response;
            }
        }
        return some;
    }

    private long invitedId(HelloResponse response) {
        return response.getInvitedList().stream()
                .filter(i ->
                        i.getAddress().equals(options.address().advertised().hostPort()))
                .mapToLong(PeerMember::getId)
                .findFirst()
                .orElse(0);
    }

    private boolean acceptInvitation(HelloResponse response) throws IOException {
        long invitedId = invitedId(response);
        if (invitedId == 0) {
            return false;
        }
        directory.acceptInvitation(
                response.getClusterId(), HelloService.participantsWith(response, invitedId, hello.self()), invitedId);
        LOG.info("invited to cluster {} as {}", Long.toHexString(response.getClusterId()), Long.toHexString(invitedId));
        return true;
    }
}
