package io.cairn.log.bootstrap;

import io.cairn.log.StartRefusedException;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerCalls.PeerRefusal;
import io.cairn.log.proto.HelloRequest;
import io.cairn.log.proto.HelloResponse;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.Refusal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rounds in which a directory without a cluster asks the other initial members who they are. Blocks. */
final class Introductions {
    private static final Logger LOG = LoggerFactory.getLogger(Introductions.class);

    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ASK_INTERVAL = Duration.ofMillis(200);
    private static final Duration LOG_FIRST_AFTER = Duration.ofSeconds(3);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final PeerCalls calls;
    private final HelloRequest hello;
    private long nextSay = System.nanoTime() + LOG_FIRST_AFTER.toNanos();

    /**
     * @param answers by name, in the order asked
     * @param silent the names of those that did not respond
     */
    record Round(Map<String, HelloResponse> answers, List<String> silent) {
        String waitingForSilent() {
            return String.join(", ", silent) + " to answer: a first start needs all initial members once";
        }
    }

    Introductions(PeerCalls calls, InitialMember me, String token) {
        this.calls = calls;
        this.hello = HelloRequest.newBuilder().setMe(me).setToken(token).build();
    }

    /** @param members the host:port of each peer port, by name; this peer is skipped */
    Round ask(Map<String, String> members) throws StartRefusedException, InterruptedException {
        Map<String, HelloResponse> answers = new LinkedHashMap<>();
        List<String> others = members.keySet().stream()
                .filter(name -> !name.equals(hello.getMe().getName()))
                .toList();
        for (String name : others) {
            HelloResponse answer = ask(members.get(name));
            if (answer != null && answer.getMe().getName().equals(name)) {
                answers.put(name, answer);
            }
        }
        return new Round(
                answers,
                others.stream().filter(name -> !answers.containsKey(name)).toList());
    }

    private @Nullable HelloResponse ask(String address) throws StartRefusedException, InterruptedException {
        try {
            return calls.introduce(address, PeerRequest.newBuilder().setHello(hello), HELLO_TIMEOUT)
                    .get(2 * HELLO_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .getHello();
        } catch (ExecutionException | CompletionException e) {
            if (e.getCause() instanceof PeerRefusal refusal && refusal.reason() == Refusal.Reason.INVALID) {
                throw new StartRefusedException("refused by the peer at " + address + ": " + refusal.getMessage());
            }
            return null;
        } catch (TimeoutException e) {
            return null;
        }
    }

    /** Waits for the next round, and logs the reason now and then. */
    void pause(String waitingFor) throws InterruptedException {
        if (System.nanoTime() - nextSay > 0) {
            LOG.info("waiting for {}", waitingFor);
            nextSay = System.nanoTime() + LOG_INTERVAL.toNanos();
        }
        TimeUnit.NANOSECONDS.sleep(ASK_INTERVAL.toNanos());
    }
}
