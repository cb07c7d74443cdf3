package io.cairn.log.bootstrap;

import io.cairn.common.HostPort;
import io.cairn.log.LogOptions;
import io.cairn.log.StartRefusedException;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.HelloRequest;
import io.cairn.log.proto.HelloResponse;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.PeerMember;
import io.cairn.log.proto.PeerRequest;
import io.cairn.statemachine.Configuration.Participant;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the invitation that an operator created for a new directory. Runs before the peer opens anything, because
 * the invitation determines the id and everything else depends on the id.
 */
public final class InvitationLookup {
    private static final Logger LOG = LoggerFactory.getLogger(InvitationLookup.class);
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ASK_INTERVAL = Duration.ofMillis(200);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** Members that just started may not have applied the invitation yet. */
    private static final Duration INVITED_TIMEOUT = Duration.ofSeconds(10);

    /** The cluster may be started by the same script at the same moment. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    private final LogOptions options;
    private final DataDirectory directory;
    private final PeerCalls calls;

    /** @param calls uses the directory's original id */
    public InvitationLookup(LogOptions options, DataDirectory directory, PeerCalls calls) {
        this.options = options;
        this.directory = directory;
        this.calls = calls;
    }

    /**
     * Blocks. No-op if the directory has a cluster, is founding one, or replaces a lost directory.
     *
     * @throws StartRefusedException if the cluster has no invitation for this peer or does not respond
     */
    public void accept() throws StartRefusedException, IOException {
        if (!options.cluster().joining() || directory.identity().phase() != Identity.Phase.NEW) {
            return;
        }
        long start = System.nanoTime();
        long nextSay = start + LOG_INTERVAL.toNanos();
        long firstAnswer = 0;
        while (true) {
            HelloResponse answer = askAll();
            if (answer != null && (!answer.getStarted() || follow(answer) || isLost(answer))) {
                return;
            }
            long now = System.nanoTime();
            firstAnswer = answer != null && firstAnswer == 0 ? now : firstAnswer;
            if (firstAnswer != 0 && now - firstAnswer > INVITED_TIMEOUT.toNanos()) {
                throw new StartRefusedException("the cluster has no place for a peer at "
                        + options.address().advertised().url() + " and no member named '" + options.name()
                        + "'; make one first: `cairn member add " + options.name() + " --peer-urls="
                        + options.address().advertised().url() + "`");
            }
            if (now - start > REQUEST_TIMEOUT.toNanos() && firstAnswer == 0) {
                throw new StartRefusedException(
                        "no peer of the existing cluster answered within " + REQUEST_TIMEOUT.toSeconds()
                                + " s; start one, or correct --initial-cluster, --initial-cluster-token or the peer's TLS settings. Tried: "
                                + options.cluster().members().values().stream()
                                        .map(HostPort::url)
                                        .toList());
            }
            if (now - nextSay > 0) {
                LOG.info(
                        "waiting for an invitation by {}",
                        options.cluster().members().keySet());
                nextSay += LOG_INTERVAL.toNanos();
            }
            pause();
        }
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(ASK_INTERVAL.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /** A response with this peer's invitation, or else that of any member or restored peer; null if there is none. */
    private @Nullable HelloResponse askAll() throws IOException {
        HelloResponse some = null;
        for (HostPort other : options.cluster().members().values()) {
            HelloResponse answer = other.equals(options.address().advertised()) ? null : ask(other.hostPort());
            if (answer != null && answer.getStarted()) {
                if (place(answer) != 0) {
                    return answer;
                }
                some = answer;
            } else if (some == null && answer != null && answer.getClusterId() == 0 && Bootstrap.isRestored(answer)) {
                // It cannot found its cluster before this peer has opened its port and answered.
                some = answer;
            }
        }
        return some;
    }

    private @Nullable HelloResponse ask(String address) throws IOException {
        InitialMember me = InitialMember.newBuilder()
                .setName(options.name())
                .setId(directory.identity().id())
                .setPeerUrl(options.address().advertised().hostPort())
                .build();
        HelloRequest hello = HelloRequest.newBuilder()
                .setMe(me)
                .setToken(directory.identity().token())
                .build();
        try {
            return calls.introduce(address, PeerRequest.newBuilder().setHello(hello), HELLO_TIMEOUT)
                    .get(2 * HELLO_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .getHello();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("no answer from {}", address, e);
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private long place(HelloResponse answer) {
        return answer.getInvitedList().stream()
                .filter(i ->
                        i.getAddress().equals(options.address().advertised().hostPort()))
                .mapToLong(PeerMember::getId)
                .findFirst()
                .orElse(0);
    }

    private boolean isLost(HelloResponse answer) {
        return answer.getMembersList().stream()
                .anyMatch(m -> m.getName().equals(options.name())
                        || m.getAddress().equals(options.address().advertised().hostPort()));
    }

    private boolean follow(HelloResponse answer) throws IOException {
        long place = place(answer);
        if (place == 0) {
            return false;
        }
        List<Participant> members = new ArrayList<>();
        for (PeerMember m : answer.getMembersList()) {
            members.add(new Participant(m.getId(), m.getAddress(), m.getVoter()));
        }
        members.add(new Participant(place, options.address().advertised().hostPort(), false));
        directory.invited(answer.getClusterId(), members, place);
        LOG.info("invited to cluster {} as {}", Long.toHexString(answer.getClusterId()), Long.toHexString(place));
        return true;
    }
}
