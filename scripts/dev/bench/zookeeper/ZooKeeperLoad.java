import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * The load of {@code cairn bench} for ZooKeeper: closed-loop clients on 16 connections, 10,000 keys, values of 256 B.
 * Arguments: endpoints, workload (put, get or local), clients, and the seconds of the warm-up and the measurement.
 * Prints the rate, and the number of requests including the warm-up.
 * With the workload "puts" and a number, makes that many puts instead.
 */
final class ZooKeeperLoad {
    private static final int CONNECTIONS = 16;
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 256;
    private static final int WAIT_SECONDS = 60;

    private final byte[] value = new byte[VALUE_BYTES];
    private final LongAdder done = new LongAdder();
    private final String workload;

    private ZooKeeperLoad(String workload) {
        this.workload = workload;
        new Random(0).nextBytes(value);
    }

    public static void main(String[] args) throws Exception {
        List<ZooKeeper> connections = connect(args[0].split(","));
        ZooKeeperLoad load = new ZooKeeperLoad(args[1]);
        if (args[1].equals("puts")) {
            load.put(connections.get(0), Integer.parseInt(args[2]));
            System.exit(0);
        }
        load.fill(connections);
        for (int client = 0; client < Integer.parseInt(args[2]); client++) {
            load.send(connections.get(client % CONNECTIONS));
        }
        TimeUnit.SECONDS.sleep(Integer.parseInt(args[3]));
        long warmup = load.done.sum();
        int seconds = Integer.parseInt(args[4]);
        TimeUnit.SECONDS.sleep(seconds);
        long total = load.done.sum();
        System.out.println("rate " + (total - warmup) / seconds + "\nrequests " + total);
        System.exit(0);
    }

    private static List<ZooKeeper> connect(String[] endpoints) throws Exception {
        List<ZooKeeper> connections = new ArrayList<>();
        CountDownLatch connected = new CountDownLatch(CONNECTIONS);
        for (int i = 0; i < CONNECTIONS; i++) {
            int timeout = (int) TimeUnit.SECONDS.toMillis(WAIT_SECONDS);
            connections.add(new ZooKeeper(endpoints[i % endpoints.length], timeout, event -> connected.countDown()));
        }
        await(connected, "connect");
        return connections;
    }

    /** Creates the keys, and waits until every server has them. */
    private void fill(List<ZooKeeper> connections) throws Exception {
        ZooKeeper first = connections.get(0);
        if (first.exists("/" + (KEYS - 1), false) == null) {
            CountDownLatch created = new CountDownLatch(KEYS);
            for (int key = 0; key < KEYS; key++) {
                first.create("/" + key, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT,
                        (code, path, context, name) -> created.countDown(), null);
            }
            await(created, "create the keys");
        }
        for (ZooKeeper connection : connections) {
            connection.sync("/");
        }
    }

    private void put(ZooKeeper connection, int count) throws InterruptedException {
        CountDownLatch created = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            connection.create("/put", value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL,
                    (code, path, context, name) -> created.countDown(), null);
        }
        await(created, "make the puts");
    }

    private void send(ZooKeeper connection) {
        String key = "/" + ThreadLocalRandom.current().nextInt(KEYS);
        if (workload.equals("put")) {
            connection.setData(key, value, -1, (code, path, context, stat) -> onResponse(code, connection), null);
            return;
        }
        if (workload.equals("get")) {
            // A sync before the read is ZooKeeper's closest equivalent of a linearizable read. It is weaker, because
            // the leader does not check that it still leads.
            connection.sync(key, (code, path, context) -> {}, null);
        }
        connection.getData(key, false, (code, path, context, data, stat) -> onResponse(code, connection), null);
    }

    private void onResponse(int code, ZooKeeper connection) {
        if (code != Code.OK.intValue()) {
            System.err.println("a request failed: " + Code.get(code));
            System.exit(1);
        }
        done.increment();
        send(connection);
    }

    private static void await(CountDownLatch latch, String what) throws InterruptedException {
        if (!latch.await(WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("could not " + what + " within " + WAIT_SECONDS + " s");
        }
    }
}
