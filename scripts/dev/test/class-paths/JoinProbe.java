import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.GetOptions;
import io.cairn.client.admin.Members.MemberAdded;
import io.cairn.client.KeyRange;
import io.cairn.embedded.CairnPeer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Joins {@link Server} as a learner, and receives a snapshot from it: JoinProbe ENDPOINT */
final class JoinProbe {
    private static final int REMOVALS_MAX = 20;

    public static void main(String[] args) {
        Host.exitAfter(() -> {
            try (CairnClient client = CairnClient.connect(args[0])) {
                String url = "http://127.0.0.1:" + EmbeddedProbe.freePort();
                MemberAdded added = client.members().add("", List.of(url), true);
                try {
                    join(url, added);
                } finally {
                    remove(client, added.member().id());
                }
            }
        });
    }

    /** Retries, because a member that stopped while joining can be removed only after the leader has given up on it. */
    private static void remove(CairnClient client, long id) {
        for (int attempt = 1; ; attempt++) {
            try {
                client.members().remove(id);
                return;
            } catch (CairnException e) {
                if (!e.isTransient() || attempt == REMOVALS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static void join(String url, MemberAdded added) throws Exception {
        String members = added.list().members().stream()
                .map(member -> (member.learner() ? "new" : member.name()) + "=" + member.peerUrls().get(0))
                .collect(Collectors.joining(","));
        try (CairnPeer peer = CairnPeer.builder("new", Files.createTempDirectory("join"))
                .setting("listen-peer-urls", url)
                .setting("listen-client-urls", "http://127.0.0.1:" + EmbeddedProbe.freePort())
                .setting("initial-cluster", members)
                .setting("initial-cluster-state", "existing")
                .stateMachine(new Register())
                .start()) {
            peer.awaitReady(Duration.ofMinutes(1));
            try (CairnClient local = CairnClient.connect(peer.endpoints().get(0))) {
                var first = local.kv().range(KeyRange.key("large/0"), GetOptions.DEFAULTS.serializable());
                Host.check(1L, first.count());
            }
        }
    }
}
