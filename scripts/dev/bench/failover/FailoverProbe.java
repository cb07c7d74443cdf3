import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures the longest interval between two acknowledged writes while the leader fails. It sends writes on a schedule
 * without waiting for responses, so that the result depends on the cluster rather than on one request's timeout.
 *
 * <p>The arguments are the system, the endpoints, the signal for the leader, and the servers' pids in the order of the
 * endpoints. It prints the index of the leader and the pause in milliseconds.
 */
final class FailoverProbe {
    private static final Duration PACE = Duration.ofMillis(20);

    /** How long writes must succeed before the signal, and again after it. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The servers of one system. */
    interface Cluster {
        /** Returns the index of the leader's endpoint. Throws an exception unless all three servers are in sync. */
        int leader() throws Exception;

        /** Connects to the followers, and returns a function that begins one write. */
        Callable<CompletableFuture<?>> connect(List<String> followers) throws Exception;
    }

    private final Callable<CompletableFuture<?>> writer;
    private long lastAcknowledged;
    private long longestPause;

    private FailoverProbe(Callable<CompletableFuture<?>> writer) {
        this.writer = writer;
    }

    public static void main(String[] args) throws Exception {
        PrintStream report = System.out;
        // The libraries log to standard output, which is reserved for the report.
        System.setOut(System.err);
        // The libraries' threads would keep the JVM running after a failure.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        List<String> endpoints = List.of(args[1].split(","));
        Cluster cluster = switch (args[0]) {
            case "kafka" -> new KafkaCluster(endpoints);
            case "nats" -> new NatsCluster(endpoints);
            case "zookeeper" -> new ZooKeeperCluster(endpoints);
            default -> new EtcdCluster(endpoints);
        };
        int leader = awaitLeader(cluster);
        List<String> followers = new ArrayList<>(endpoints);
        followers.remove(leader);
        FailoverProbe probe = new FailoverProbe(cluster.connect(followers));
        probe.writeUntilSteady();
        if (cluster.leader() != leader) {
            throw new IllegalStateException("the leader changed before the signal");
        }
        probe.reset();
        new ProcessBuilder("kill", "-" + args[2], args[3 + leader]).start().waitFor();
        probe.writeUntilSteady();
        report.println(leader + " " + probe.longestPauseMillis());
        System.exit(0);
    }

    private static int awaitLeader(Cluster cluster) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return cluster.leader();
            } catch (Exception notInSync) {
                if (System.nanoTime() - deadline > 0) {
                    throw notInSync;
                }
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
    }

    /** Writes until STEADY has passed since the first acknowledgment of a write that this call sent. */
    private void writeUntilSteady() throws Exception {
        CompletableFuture<Long> first = new CompletableFuture<Long>().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        while (!first.isDone() || System.nanoTime() - first.get() < STEADY.toNanos()) {
            writer.call().thenRun(() -> first.complete(acknowledge()));
            TimeUnit.NANOSECONDS.sleep(PACE.toNanos());
        }
    }

    private synchronized long acknowledge() {
        long now = System.nanoTime();
        longestPause = Math.max(longestPause, now - lastAcknowledged);
        lastAcknowledged = now;
        return now;
    }

    private synchronized void reset() {
        lastAcknowledged = System.nanoTime();
        longestPause = 0;
    }

    /** Includes a pause that has not ended yet. */
    private synchronized long longestPauseMillis() {
        acknowledge();
        return TimeUnit.NANOSECONDS.toMillis(longestPause);
    }
}
