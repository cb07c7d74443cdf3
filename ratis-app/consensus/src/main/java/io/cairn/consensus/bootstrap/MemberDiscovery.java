package io.cairn.consensus.bootstrap;

import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.protocol.HelloResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the identities of the other initial members, in rounds, while this directory has no cluster. Blocks. */
public final class MemberDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDiscovery.class);

    private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(200);
    private static final Duration LOG_FIRST_AFTER = Duration.ofSeconds(3);

    private final HelloClient hello;
    private final Clock clock;
    private final Backoff backoff = new Backoff(RETRY_DELAY_MAX);
    private final LogInterval logInterval;

    /**
     * The result of one round of queries.
     *
     * @param responses the responses by member name, in the order queried
     * @param silent the names of the members that did not respond
     */
    public record Round(Map<String, HelloResponse> responses, List<String> silent) {
        /** Returns the response of a member, which must have responded in this round. */
        public HelloResponse from(String name) {
            return Objects.requireNonNull(responses.get(name), name);
        }

        public String waitingForSilent() {
            return String.join(", ", silent) + " to respond: bootstrapping a cluster needs all initial members";
        }
    }

    public MemberDiscovery(HelloClient hello, Clock clock) {
        this.hello = hello;
        this.clock = clock;
        this.logInterval = new LogInterval(clock, LOG_FIRST_AFTER, LogInterval.DEFAULT);
    }

    /**
     * Queries each member once.
     *
     * @param members the host:port of each peer port, by name; this peer is skipped
     */
    public Round query(Map<String, String> members) throws StartRefusedException, InterruptedException {
        Map<String, HelloResponse> responses = new LinkedHashMap<>();
        List<String> silent = new ArrayList<>();
        for (Map.Entry<String, String> member : members.entrySet()) {
            String name = member.getKey();
            if (name.equals(hello.self().getName())) {
                continue;
            }
            HelloResponse response = call(member.getValue());
            if (response != null && response.getMe().getName().equals(name)) {
                responses.put(name, response);
            } else {
                silent.add(name);
            }
        }
        return new Round(responses, silent);
    }

    private @Nullable HelloResponse call(String address) throws StartRefusedException, InterruptedException {
        try {
            return hello.call(address);
        } catch (PeerRefusalException e) {
            throw new StartRefusedException("rejected by the peer at " + address + ": " + e.getMessage());
        }
    }

    /** Waits for the next round, and logs the reason periodically. */
    public void pause(String waitingFor) throws InterruptedException {
        if (logInterval.tryAcquire()) {
            LOG.info("waiting for {}", waitingFor);
        }
        clock.sleep(backoff.next());
    }
}
