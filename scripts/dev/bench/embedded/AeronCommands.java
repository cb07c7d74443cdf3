import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Three nodes of Aeron Cluster, whose service keeps its counters on the heap, and whose archives sync what they
 * record. The argument is their directory.
 */
final class AeronCommands implements CommandLoad.Leader {
    private static final int NODES = 3;
    private static final int FIRST_PORT = 26_400;
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Call(byte[] command, CompletableFuture<Void> result) {}

    private final Queue<Call> unsent = new ConcurrentLinkedQueue<>();

    /** A session's results come in the order of its commands. */
    private final Queue<Call> sent = new ConcurrentLinkedQueue<>();

    public static void main(String[] args) throws Exception {
        CommandLoad.serve(() -> start(Path.of(args[0])));
    }

    private static CommandLoad.Cluster start(Path directory) {
        for (int node = 0; node < NODES; node++) {
            startNode(node, directory.resolve("n" + node));
        }
        AeronCommands leader = new AeronCommands();
        AeronCluster client = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(directory.resolve("n0/driver").toString())
                .messageTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                .ingressChannel("aeron:udp?term-length=1m")
                .ingressEndpoints(IntStream.range(0, NODES)
                        .mapToObj(node -> node + "=" + address(node, 0))
                        .collect(Collectors.joining(",")))
                .egressChannel("aeron:udp?endpoint=127.0.0.1:0|term-length=1m")
                .egressListener((session, time, buffer, offset, length, header) ->
                        leader.sent.remove().result().complete(null)));
        new Thread(() -> leader.poll(client), "client").start();
        return () -> leader;
    }

    private static String address(int node, int purpose) {
        return "127.0.0.1:" + (FIRST_PORT + 10 * node + purpose);
    }

    private static void startNode(int node, Path directory) {
        String driver = directory.resolve("driver").toString();
        String members = IntStream.range(0, NODES)
                .mapToObj(id -> id + IntStream.range(0, 5).mapToObj(i -> "," + address(id, i)).collect(Collectors.joining()))
                .collect(Collectors.joining("|"));
        ClusteredMediaDriver.launch(
                new MediaDriver.Context().aeronDirectoryName(driver).threadingMode(ThreadingMode.SHARED),
                new Archive.Context()
                        .aeronDirectoryName(driver)
                        .archiveDir(directory.resolve("archive").toFile())
                        .controlChannel("aeron:udp?endpoint=" + address(node, 4))
                        .replicationChannel("aeron:udp?endpoint=127.0.0.1:0")
                        .threadingMode(ArchiveThreadingMode.SHARED)
                        .fileSyncLevel(1)
                        .catalogFileSyncLevel(1),
                new ConsensusModule.Context()
                        .aeronDirectoryName(driver)
                        .clusterDir(directory.resolve("cluster").toFile())
                        .clusterMemberId(node)
                        .clusterMembers(members)
                        .ingressChannel("aeron:udp?term-length=1m")
                        .logChannel("aeron:udp?term-length=16m")
                        .replicationChannel("aeron:udp?endpoint=127.0.0.1:0")
                        .fileSyncLevel(1));
        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driver)
                .clusterDir(directory.resolve("cluster").toFile())
                .clusteredService(new Counters()));
    }

    @Override
    public CompletableFuture<?> submit(byte[] command) {
        Call call = new Call(command, new CompletableFuture<>());
        unsent.add(call);
        return call.result();
    }

    /** A client is not thread-safe, so one thread sends and receives for all callers. */
    private void poll(AeronCluster client) {
        IdleStrategy idle = new BackoffIdleStrategy();
        long keptAlive = System.nanoTime();
        while (true) {
            int work = client.pollEgress();
            for (Call call = unsent.peek(); call != null && offer(client, call); call = unsent.peek()) {
                sent.add(unsent.remove());
                work++;
            }
            if (System.nanoTime() - keptAlive > KEEP_ALIVE_NANOS && client.sendKeepAlive()) {
                keptAlive = System.nanoTime();
            }
            idle.idle(work);
        }
    }

    private static boolean offer(AeronCluster client, Call call) {
        return client.offer(new UnsafeBuffer(call.command()), 0, call.command().length) > 0;
    }

    private static final class Counters implements ClusteredService {
        private final Map<Integer, Long> counters = new HashMap<>();
        private IdleStrategy idle;

        @Override
        public void onStart(Cluster cluster, Image snapshot) {
            idle = cluster.idleStrategy();
        }

        @Override
        public void onSessionMessage(
                ClientSession session, long time, DirectBuffer command, int offset, int length, Header header) {
            counters.merge(command.getInt(offset), 1L, Long::sum);
            while (session.offer(command, offset, Integer.BYTES) < 0) {
                idle.idle();
            }
        }

        @Override
        public void onSessionOpen(ClientSession session, long time) {}

        @Override
        public void onSessionClose(ClientSession session, long time, CloseReason reason) {}

        @Override
        public void onTimerEvent(long timer, long time) {}

        @Override
        public void onTakeSnapshot(ExclusivePublication snapshot) {}

        @Override
        public void onRoleChange(Cluster.Role role) {}

        @Override
        public void onTerminate(Cluster cluster) {}
    }
}
