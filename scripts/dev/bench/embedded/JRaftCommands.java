import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Three nodes of SOFAJRaft with its default settings, without snapshots, whose state machine keeps its counters on
 * the heap. The argument is their directory.
 */
final class JRaftCommands {
    private static final String PEERS = "127.0.0.1:24380,127.0.0.1:25380,127.0.0.1:26380";

    public static void main(String[] args) throws Exception {
        CommandLoad.serve(() -> start(Path.of(args[0])));
    }

    private static CommandLoad.Cluster start(Path directory) throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (PeerId peer : JRaftUtils.getConfiguration(PEERS)) {
            nodes.add(start(peer, Files.createDirectories(directory.resolve("n" + peer.getPort()))));
        }
        return () -> {
            Node leader = awaitLeader(nodes);
            return command -> submit(leader, command);
        };
    }

    private static Node start(PeerId peer, Path directory) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(JRaftUtils.getConfiguration(PEERS));
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        // This is the default. It is set explicitly because the comparison depends on it.
        options.getRaftOptions().setSync(true);
        Map<Integer, Long> counters = new HashMap<>();
        options.setFsm(new StateMachineAdapter() {
            @Override
            public void onApply(Iterator entries) {
                for (; entries.hasNext(); entries.next()) {
                    counters.merge(entries.getData().duplicate().getInt(), 1L, Long::sum);
                    if (entries.done() != null) {
                        entries.done().run(Status.OK());
                    }
                }
            }
        });
        return new RaftGroupService("bench", peer, options).start();
    }

    /** Waits without a deadline, because the calling script enforces one. */
    private static Node awaitLeader(List<Node> nodes) throws InterruptedException {
        while (true) {
            for (Node node : nodes) {
                if (node.isLeader()) {
                    return node;
                }
            }
            Thread.sleep(10);
        }
    }

    private static CompletableFuture<?> submit(Node leader, byte[] command) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        leader.apply(new Task(ByteBuffer.wrap(command), status -> {
            if (status.isOk()) {
                result.complete(null);
            } else {
                result.completeExceptionally(new IllegalStateException(status.toString()));
            }
        }));
        return result;
    }
}
