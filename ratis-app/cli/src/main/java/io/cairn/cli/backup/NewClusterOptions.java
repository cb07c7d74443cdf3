package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for creating the data directories of a new cluster, of one member or of all. */
final class NewClusterOptions {
    @Option(names = "--all", paramLabel = "DATA-ROOT", description = "create DATA-ROOT/NAME for every member")
    private @Nullable Path all;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "an empty or missing directory; may be a mount point")
    private @Nullable Path dataDir;

    @Option(names = "--name", paramLabel = "NAME", description = "name of the member that --data-dir is for")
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
            description = "must match the member's URL in --initial-cluster, which is the default")
    private @Nullable String advertise;

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            description = "cluster token; start the peers with the same value; default: cairn")
    private String token = "cairn";

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = "raise the revision by exactly N, which may reuse revisions; default: above every revision of"
                    + " earlier clusters")
    private @Nullable Long bump;

    @Option(
            names = "--mark-compacted",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "mark earlier revisions as compacted, so that watchers resynchronize; default: true")
    private boolean compact;

    /** Validates the options and translates them for {@code StoreProcess}. */
    List<String> args() {
        if (bump != null && bump < 0) {
            throw badArguments("--bump-revision: must not be negative");
        }
        Map<String, String> peers = peers();
        List<String> args = new ArrayList<>(List.of("--token=" + token, "--compact=" + compact));
        peers.forEach((member, address) -> args.add("--peer=" + member + "=" + address));
        directories(peers).forEach((member, directory) -> args.add("--member=" + member + "=" + directory));
        if (bump != null) {
            args.add("--bump=" + bump);
        }
        return args;
    }

    private Map<String, Path> directories(Map<String, String> peers) {
        Map<String, Path> directories = new LinkedHashMap<>();
        Path root = all;
        if (root != null) {
            if (dataDir != null || name != null) {
                throw badArguments("--all cannot be combined with --name or --data-dir");
            }
            peers.keySet().forEach(member -> directories.put(member, root.resolve(member)));
            return directories;
        }
        if (name == null || dataDir == null) {
            throw badArguments("give --all DATA-ROOT, or --name NAME and --data-dir DIR");
        }
        String address = peers.get(name);
        if (address == null) {
            throw badArguments("--initial-cluster has no member named " + name);
        }
        if (advertise != null && !hostPort(advertise).equals(address)) {
            throw badArguments("--initial-advertise-peer-urls does not match the URL in --initial-cluster for " + name);
        }
        directories.put(name, dataDir);
        return directories;
    }

    private Map<String, String> peers() {
        Map<String, String> peers = new LinkedHashMap<>();
        for (String pair : cluster.split(",")) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw badArguments("--initial-cluster: '" + pair + "' is not NAME=URL");
            }
            String address = hostPort(pair.substring(equals + 1).strip());
            if (peers.containsValue(address)
                    || peers.put(pair.substring(0, equals).strip(), address) != null) {
                throw badArguments("--initial-cluster: '" + pair + "' repeats a name or an address");
            }
        }
        return peers;
    }

    private static String hostPort(String url) {
        String address = url.replaceFirst("^https?://", "").replaceFirst("/$", "");
        if (!address.matches("(\\[[0-9a-fA-F:.]+\\]|[A-Za-z0-9._-]+):\\d{1,5}")) {
            throw badArguments("'" + url + "' is not http://HOST:PORT; write for example http://127.0.0.1:2380");
        }
        return address;
    }

    /** The data directories that were created. */
    static Table table(List<StoreReport> members) {
        Table table = new Table("name", "data dir", "source revision", "state hash");
        for (StoreReport member : members) {
            table.row(
                    member.text("name"),
                    member.text("data_dir"),
                    member.text("source_revision"),
                    member.text("state_hash"));
        }
        return table;
    }

    static List<Json> json(List<StoreReport> members) {
        return members.stream()
                .map(member -> new Json()
                        .put("name", member.text("name"))
                        .put("data_dir", member.text("data_dir"))
                        .put("source_revision", member.number("source_revision"))
                        .put("state_hash", member.text("state_hash")))
                .toList();
    }
}
