import io.cairn.common.Bytes;
import io.cairn.embedded.CairnCluster;
import io.cairn.embedded.CairnPeer;
import java.nio.file.Path;

/** Three peers of Cairn, whose state machine does nothing. The argument is their directory. */
final class CairnCommands {
    public static void main(String[] args) throws Exception {
        CommandLoad.serve(() -> start(Path.of(args[0])));
    }

    private static CommandLoad.Cluster start(Path directory) {
        Bytes done = Bytes.utf8("done");
        CairnCluster cluster = CairnCluster.builder()
                .peers(3)
                .dataDirectory(directory)
                // This is the default of a standalone peer and of SOFAJRaft. CairnCluster's default is tuned for tests.
                .setting("election-timeout", "1s")
                .stateMachine((command, keys) -> done)
                .start();
        return () -> {
            CairnPeer leader = cluster.peer(cluster.leader());
            return command -> leader.submit(Bytes.unsafeWrap(command));
        };
    }
}
