package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.tools.restore.NewCluster;
import io.cairn.tools.restore.RestoredMember;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for creating the data directories of a new cluster, either for one member or for all members. */
final class NewClusterOptions {
    @Option(
            names = "--all",
            paramLabel = "DATA-ROOT",
            description = "create a data directory DATA-ROOT/NAME for every member")
    private @Nullable Path all;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "data directory to create for the member --name. It must be empty or not exist, and may be a"
                    + " mount point")
    private @Nullable Path dataDir;

    @Option(names = "--name", paramLabel = "NAME", description = "name of the member to create --data-dir for")
    private @Nullable String name;

    @Option(
            names = "--initial-cluster",
            required = true,
            paramLabel = "n1=http://…",
            description = "names and peer URLs of all members of the new cluster (required)")
    private String cluster = "";

    @Option(
            names = "--initial-advertise-peer-urls",
            paramLabel = "URL",
            description = "peer URL of the member, which must match its URL in --initial-cluster (default: that URL)")
    private @Nullable String advertise;

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            description = "token of the new cluster. Start the peers with the same value (default: cairn)")
    private String token = NewCluster.DEFAULT_TOKEN;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = "increase the revision by exactly N, which may reuse revisions of an earlier cluster"
                    + " (default: continue above all revisions of earlier clusters)")
    private @Nullable Long bump;

    @Option(
            names = "--mark-compacted",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "mark earlier revisions as compacted, so that watchers resynchronize (default: true)")
    private boolean compact;

    NewCluster value() {
        NewCluster chosen = members().withToken(token).withMarkCompacted(compact);
        return bump == null ? chosen : chosen.withBumpRevision(bump);
    }

    private NewCluster members() {
        if (all != null) {
            if (dataDir != null || name != null) {
                throw badArguments("--all cannot be combined with --name or --data-dir");
            }
            return NewCluster.of(cluster, all);
        }
        if (name == null || dataDir == null) {
            throw badArguments("give --all DATA-ROOT, or --name NAME and --data-dir DIR");
        }
        NewCluster one = NewCluster.member(cluster, name, dataDir);
        if (advertise != null
                && !NewCluster.hostPort(advertise).equals(one.addresses().get(name))) {
            throw badArguments("--initial-advertise-peer-urls does not match the URL in --initial-cluster for " + name);
        }
        return one;
    }

    /** Returns a table of the data directories that were created. */
    static Table table(List<RestoredMember> members) {
        Table table = new Table("name", "data dir", "source revision", "state hash");
        members.forEach(member -> table.row(member.name(), member.directory(), member.sourceRevision(), hash(member)));
        return table;
    }

    static List<Json> json(List<RestoredMember> members) {
        return members.stream()
                .map(member -> new Json()
                        .put("name", member.name())
                        .put("data_dir", member.directory().toString())
                        .put("source_revision", member.sourceRevision())
                        .put("state_hash", hash(member)))
                .toList();
    }

    private static String hash(RestoredMember member) {
        return HexFormat.of().toHexDigits(member.stateHash());
    }
}
