import io.cairn.common.Bytes;
import io.cairn.embedded.CairnCluster;
import io.cairn.embedded.CairnPeer;
import io.cairn.statemachine.Transaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/** Three peers of Cairn, whose state machine keeps its counters in the store. The argument is their directory. */
final class CairnCommands {
    public static void main(String[] args) throws Exception {
        CommandLoad.serve(() -> start(Path.of(args[0])));
    }

    private static Bytes increment(Bytes command, Transaction counters) {
        Bytes key = Bytes.unsafeWrap(Arrays.copyOf(command.unsafeArray(), CommandLoad.KEY_BYTES));
        Bytes old = counters.get(key);
        long next = (old == null ? 0 : old.asReadOnlyBuffer().getLong()) + 1;
        Bytes count = Bytes.unsafeWrap(ByteBuffer.allocate(Long.BYTES).putLong(next).array());
        counters.put(key, count);
        return count;
    }

    private static CommandLoad.Cluster start(Path directory) {
        CairnCluster cluster = CairnCluster.builder()
                .peers(3)
                .dataDirectory(directory)
                // This is the default of a standalone peer and of SOFAJRaft. CairnCluster's default is tuned for tests.
                .setting("election-timeout", "1s")
                .stateMachine(CairnCommands::increment)
                .start();
        return () -> {
            CairnPeer leader = cluster.peer(cluster.leader());
            return command -> leader.submit(Bytes.unsafeWrap(command));
        };
    }
}
