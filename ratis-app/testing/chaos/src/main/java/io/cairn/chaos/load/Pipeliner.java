package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnException.Applied;
import io.cairn.testkit.Await;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends series of commands to one peer without waiting for their results, so that the peer has several batches in
 * flight if its leader is far away. The commands must be applied in the order in which they were sent. They have no
 * session, because a session would hide a batch that is applied twice.
 */
final class Pipeliner implements Actor {
    /** The pause between commands, which is at most a round trip between distant peers. */
    private static final Duration PACE = Duration.ofMillis(20);

    /** The maximum number of commands in a series. A series spans many round trips between distant peers. */
    private static final int SERIES = 100;

    /** The pause between series, which avoids a busy loop while the peer is down. */
    private static final Duration REST = Duration.ofMillis(200);

    /**
     * The timeout of a command. It is longer than an election, so that the commands that are resent to a new leader are
     * acknowledged.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final ClusterUnderTest cluster;
    private final int home;
    private final String journal;
    private final Recorder recorder;

    /** @param home the index of its peer, from 0 */
    Pipeliner(ClusterUnderTest cluster, int home, String journal, Recorder recorder) {
        this.cluster = cluster;
        this.home = home;
        this.journal = journal;
        this.recorder = recorder;
    }

    @Override
    public Duration act() {
        List<PeerUnderTest> peers = cluster.peers();
        try (PeerClient peer = peers.get(home % peers.size()).connect()) {
            sendSeries(peer);
        }
        return REST;
    }

    /**
     * Sends one series. Each series counts as a separate client and ends with its connection, because order is not
     * guaranteed across connections.
     */
    private void sendSeries(PeerClient peer) {
        int series = (int) recorder.nextId();
        List<CompletableFuture<Ending>> sent = new ArrayList<>(List.of(submit(peer, series)));
        // Wait for the first command, because calls that are still waiting for the connection could be overtaken.
        sent.get(0).join();
        while (sent.size() < SERIES && sent.stream().noneMatch(Pipeliner::hasFailed) && peer.connected()) {
            sent.add(submit(peer, series));
            Await.pause(PACE);
        }
        sent.forEach(CompletableFuture::join);
    }

    private static boolean hasFailed(CompletableFuture<Ending> result) {
        return result.isDone() && result.join().applied() != Applied.YES;
    }

    /** Sends a command. The returned future completes once the command is recorded. */
    private CompletableFuture<Ending> submit(PeerClient peer, int series) {
        String command = String.join(" ", journal, JournalMachine.STEP, series + "-" + recorder.nextId());
        long calledMillis = System.currentTimeMillis();
        long called = System.nanoTime();
        return send(peer, command).thenApply(ending -> {
            recorder.record(new Append(
                    journal,
                    series,
                    Way.PIPELINED,
                    List.of(command),
                    0,
                    ending,
                    calledMillis,
                    called,
                    System.nanoTime()));
            return ending;
        });
    }

    private static CompletableFuture<Ending> send(PeerClient peer, String command) {
        CompletableFuture<Ending> ending = new CompletableFuture<>();
        SubmitRequest request = SubmitRequest.newBuilder()
                .setCommand(ByteString.copyFromUtf8(command))
                .build();
        MachineGrpc.newStub(peer.channel())
                .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .submit(request, new StreamObserver<>() {
                    @Override
                    public void onNext(SubmitResponse response) {
                        ending.complete(new Ending(
                                Applied.YES, Long.parseLong(response.getResult().toStringUtf8()), ""));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        ending.complete(new Ending(Applied.UNKNOWN, 0, String.valueOf(failure)));
                    }

                    @Override
                    public void onCompleted() {}
                });
        return ending;
    }

    @Override
    public void close() {}
}
