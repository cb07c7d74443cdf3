import io.cairn.client.CairnClient;
import io.cairn.client.Follower;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import java.util.UUID;

/** Uses the client before and after the application's own libraries: ClientProbe HOST ENDPOINT */
final class ClientProbe {
    public static void main(String[] args) {
        Host.exitAfter(() -> {
            try (CairnClient client = CairnClient.connect(args[1])) {
                use(client);
                Host.named(args[0]).run(args[1]);
                use(client);
                useMachine(client);
            }
        });
    }

    static void useMachine(CairnClient client) {
        String value = UUID.randomUUID().toString();
        client.machine().submit(value);
        Host.check(value, client.machine().query("").text());
    }

    static void use(CairnClient client) throws Exception {
        String value = UUID.randomUUID().toString();
        try (HeldLock lock = Locks.of(client).acquire("lock")) {
            client.kv().put("key", value);
        }
        Host.check(value, client.kv().get("key").orElseThrow().value().text());
        Log log = client.log("log");
        try (Follower follower = log.follow(Start.position(log.append(value)))) {
            Host.check(value, follower.next().value().text());
        }
    }
}
