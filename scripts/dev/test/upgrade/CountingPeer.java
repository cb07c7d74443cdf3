import io.cairn.common.Bytes;
import io.cairn.embedded.CairnPeer;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.nio.file.Path;
import java.time.Duration;

/** CountingPeer NAME DATA-DIR SETTING=VALUE...: embeds a peer with a state machine of cluster version 1, and counts for good. */
public final class CountingPeer implements StateMachine {
    private static final Bytes COUNT = Bytes.utf8("count");

    @Override
    public Bytes apply(Bytes command, Transaction keys) {
        Bytes before = keys.get(COUNT);
        Bytes after = Bytes.utf8(Long.toString(before == null ? 1 : Long.parseLong(before.text()) + 1));
        keys.put(COUNT, after);
        return after;
    }

    public static void main(String[] args) throws InterruptedException {
        CairnPeer.Builder builder = CairnPeer.builder(args[0], Path.of(args[1])).stateMachine(new CountingPeer());
        for (int i = 2; i < args.length; i++) {
            String[] setting = args[i].split("=", 2);
            builder.setting(setting[0], setting[1]);
        }
        CairnPeer peer = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(peer::close));
        peer.awaitReady(Duration.ofMinutes(3));
        while (true) {
            System.out.println("counted " + peer.submit(Bytes.EMPTY).handle((sum, failure) -> failure == null ? sum.text() : "nothing: " + failure).join());
            Thread.sleep(100);
        }
    }
}
