package io.cairn.tools.restore;

import io.cairn.common.PeerName;
import io.cairn.tools.ToolException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The cluster that a restore or a recovery creates. Start with {@link #of}.
 *
 * @param addresses the HOST:PORT of each member's peer port, by name
 * @param directories the empty or missing data directories to fill on this machine, by member name; either for all
 *     members or for one
 * @param token the cluster token; the peers must be started with the same {@code --initial-cluster-token}
 * @param bumpRevision the exact amount by which to raise the revision. With a small amount, the new cluster may reuse
 *     revisions of the old cluster. If empty, the new cluster begins above every revision of earlier clusters.
 * @param markCompacted whether earlier revisions count as compacted, so that watchers resynchronize
 */
public record NewCluster(
        Map<String, String> addresses,
        Map<String, Path> directories,
        String token,
        OptionalLong bumpRevision,
        boolean markCompacted) {
    /** The default of a peer's {@code --initial-cluster-token}. */
    public static final String DEFAULT_TOKEN = "cairn";

    /** @throws ToolException if a directory belongs to no member, no directory is given, or the bump is negative */
    public NewCluster {
        addresses = Collections.unmodifiableMap(new LinkedHashMap<>(addresses));
        directories = Collections.unmodifiableMap(new LinkedHashMap<>(directories));
        if (directories.isEmpty()) {
            throw ToolException.badArguments("no data directory is given");
        }
        for (String name : directories.keySet()) {
            if (!addresses.containsKey(name)) {
                throw ToolException.badArguments("--initial-cluster has no member named " + name);
            }
        }
        if (bumpRevision.orElse(0) < 0) {
            throw ToolException.badArguments("--bump-revision: must not be negative");
        }
    }

    /**
     * Describes a cluster in which each member's data directory is the subdirectory of the root with the member's name.
     *
     * @param initialCluster the members, in the format of a peer's {@code --initial-cluster}:
     *     {@code n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380}
     * @throws ToolException if the member list is malformed
     */
    public static NewCluster of(String initialCluster, Path root) {
        Map<String, String> addresses = parse(initialCluster);
        Map<String, Path> directories = new LinkedHashMap<>();
        addresses.keySet().forEach(name -> directories.put(name, root.resolve(name)));
        return new NewCluster(addresses, directories, DEFAULT_TOKEN, OptionalLong.empty(), true);
    }

    /** Like {@link #of}, but fills the directory of only one member. The other members need the same restore. */
    public static NewCluster member(String initialCluster, String name, Path directory) {
        return new NewCluster(
                parse(initialCluster), Map.of(name, directory), DEFAULT_TOKEN, OptionalLong.empty(), true);
    }

    public NewCluster withToken(String other) {
        return new NewCluster(addresses, directories, other, bumpRevision, markCompacted);
    }

    public NewCluster withBumpRevision(long bump) {
        return new NewCluster(addresses, directories, token, OptionalLong.of(bump), markCompacted);
    }

    public NewCluster withMarkCompacted(boolean mark) {
        return new NewCluster(addresses, directories, token, bumpRevision, mark);
    }

    /**
     * Returns whether the cluster continues the revisions and history of its source, as the target of a migration must.
     */
    boolean continuesHistory() {
        return bumpRevision.equals(OptionalLong.of(0)) && !markCompacted;
    }

    private static Map<String, String> parse(String initialCluster) {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (String pair : initialCluster.split(",")) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw ToolException.badArguments("--initial-cluster: '" + pair + "' is not NAME=URL");
            }
            String name = pair.substring(0, equals).strip();
            PeerName.problem(name).ifPresent(problem -> {
                throw ToolException.badArguments("--initial-cluster: " + problem);
            });
            String address = hostPort(pair.substring(equals + 1).strip());
            if (addresses.containsValue(address) || addresses.put(name, address) != null) {
                throw ToolException.badArguments("--initial-cluster: '" + pair + "' repeats a name or an address");
            }
        }
        return addresses;
    }

    /** Returns the HOST:PORT of a peer URL. */
    public static String hostPort(String url) {
        String address = url.replaceFirst("(?i)^https?://", "").replaceFirst("/$", "");
        if (!address.matches("(\\[[0-9a-fA-F:.]+\\]|[A-Za-z0-9._-]+):\\d{1,5}")) {
            throw ToolException.badArguments(
                    "'" + url + "' is not http://HOST:PORT; write for example http://127.0.0.1:2380");
        }
        return address;
    }
}
