package io.cairn.conformance;

import static io.cairn.conformance.Apiserver.OBJECT;
import static io.cairn.conformance.Apiserver.key;
import static io.cairn.conformance.Apiserver.watch;
import static io.cairn.conformance.Apiserver.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchResponse;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an apiserver's watches behave when peers die. */
@Tag("slow")
class KubernetesFaultsIT {
    /** Events to await between steps, so that each step happens during writes. */
    private static final int SOME = 40;

    @TempDir
    static Path directory;

    private static CairnPeers cairn;

    @BeforeAll
    static void start() {
        cairn = new CairnPeers(3, directory);
    }

    @AfterAll
    static void stop() {
        cairn.close();
    }

    /** Whichever peer is killed, the leader included, the watch resumes seamlessly on another. */
    @ParameterizedTest(name = "peer {0}")
    @ValueSource(ints = {1, 2, 3})
    void shouldResumeOnAnotherPeerWhenThePeerIsKilled(int killed) {
        ComparedServer first = cairn.endpoint(killed);
        List<ComparedServer> others =
                cairn.endpoints().stream().filter(e -> e != first).toList();
        String prefix = "killed/" + killed + "/";
        Apiserver apiserver = new Apiserver(others);
        long listed = apiserver.listed(prefix);
        List<Event> events = new ArrayList<>();
        try (ObjectWriter writer = new ObjectWriter(apiserver, prefix)) {
            ObservedWatch before = ObservedWatch.requiringLeader(first);
            before.create(watch(prefix, listed + 1));
            before.awaitEvents(0, SOME);
            before.requestProgress();
            before.awaitEvents(0, 2 * SOME);
            cairn.kill(killed);
            assertEquals(Status.Code.UNAVAILABLE, before.awaitEnd().getCode());
            events.addAll(before.events(0));
            WatchRules.check(before.responses());

            ComparedServer elsewhere = apiserver.next();
            // If the leader was killed, a new one must be elected before a watch can require a leader.
            elsewhere.awaitReady(cairn::tail);
            try (ObservedWatch after = ObservedWatch.requiringLeader(elsewhere)) {
                after.create(watch(prefix, resumeAt(before.responses())));
                after.awaitEvents(0, SOME);
                writer.stop();
                long last = writer.created().last();
                after.await(
                        0,
                        "revision " + last,
                        r -> r.getEventsList().stream().anyMatch(e -> e.getKv().getModRevision() >= last));
                events.addAll(after.events(0));
                WatchRules.check(after.responses());
            }
            Set<ByteString> unknown = writer.unknown();
            assertEquals(
                    List.copyOf(writer.created()),
                    events.stream()
                            .filter(e -> !unknown.contains(e.getKv().getKey()))
                            .map(e -> e.getKv().getModRevision())
                            .toList());
            System.out.println("peer " + killed + " killed: " + events.size() + " events of " + writer.size()
                    + " writes, " + unknown.size() + " of these without a response");
        } finally {
            cairn.kill(killed);
            cairn.restart(killed);
            first.awaitReady(cairn::tail);
        }
    }

    /** Resumes as clients do: after the newest event or progress notification. */
    private static long resumeAt(List<WatchResponse> responses) {
        long next = 0;
        for (WatchResponse response : responses) {
            if (ObservedWatch.isBookmark(response)) {
                next = Math.max(next, response.getHeader().getRevision() + 1);
            }
            for (Event event : response.getEventsList()) {
                next = Math.max(next, event.getKv().getModRevision() + 1);
            }
        }
        return next;
    }

    /**
     * The apiserver's watches require a leader, so that they fail over when their peer has none. Watches without this
     * option stay open.
     */
    @Test
    void shouldCancelAWatchThatRequiresALeaderWhenThereIsNone() {
        ComparedServer left = cairn.endpoint(3);
        Apiserver apiserver = new Apiserver(List.of(left));
        long listed = apiserver.listed("lost/");
        try (ObservedWatch requiring = ObservedWatch.requiringLeader(left);
                ObservedWatch plain = new ObservedWatch(left)) {
            requiring.create(watch("lost/", listed + 1));
            plain.create(watch("lost/", listed + 1));
            requiring.await(0, "created", WatchResponse::getCreated);
            plain.await(0, "created", WatchResponse::getCreated);
            try {
                cairn.kill(1);
                cairn.kill(2);
                Status end = requiring.awaitEnd();
                assertEquals(Status.Code.UNAVAILABLE, end.getCode());
                assertEquals("etcdserver: no leader", end.getDescription());
            } finally {
                for (int peer : List.of(1, 2)) {
                    cairn.kill(peer);
                    cairn.restart(peer);
                }
                cairn.endpoints().forEach(e -> e.awaitReady(cairn::tail));
            }
            apiserver.written(write(key("lost/a"), 0, OBJECT));
            List<Event> events = plain.awaitEvents(0, 1);
            assertEquals(key("lost/a"), events.get(0).getKv().getKey());
            try (ObservedWatch again = ObservedWatch.requiringLeader(left)) {
                again.create(watch("lost/", listed + 1));
                assertEquals(events, again.awaitEvents(0, 1));
            }
            assertTrue(plain.responses().stream().noneMatch(WatchResponse::getCanceled));
        }
    }
}
