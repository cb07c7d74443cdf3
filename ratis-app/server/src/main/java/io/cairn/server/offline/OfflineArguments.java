package io.cairn.server.offline;

import io.cairn.log.bootstrap.RestoredData;
import io.cairn.server.offline.NewDataDirectories.ClusterSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Arguments from the CLI, which has already validated them: {@code --name=value}, some repeatable. */
final class OfflineArguments {
    private final Map<String, List<String>> flags = new LinkedHashMap<>();

    /** @param args arguments other than flags are ignored */
    OfflineArguments(String[] args) {
        for (String arg : args) {
            int equals = arg.indexOf('=');
            if (arg.startsWith("--") && equals > 0) {
                flags.computeIfAbsent(arg.substring(2, equals), name -> new ArrayList<>())
                        .add(arg.substring(equals + 1));
            }
        }
    }

    List<String> all(String name) {
        return flags.getOrDefault(name, List.of());
    }

    String one(String name) throws OfflineException {
        List<String> values = all(name);
        if (values.size() != 1) {
            throw new OfflineException("--" + name + " must be given once");
        }
        return values.get(0);
    }

    /** The members of the new cluster and their data directories. */
    ClusterSpec spec() throws OfflineException {
        Map<String, Path> directories = new LinkedHashMap<>();
        pairs("member").forEach((name, directory) -> directories.put(name, Path.of(directory)));
        RestoredData.Options options = new RestoredData.Options(
                new TreeMap<>(pairs("peer")), number("bump"), Boolean.parseBoolean(one("compact")));
        return new ClusterSpec(
                directories, one("token"), options, number("highest").orElse(0));
    }

    OptionalLong number(String name) {
        return all(name).stream().mapToLong(Long::parseLong).findFirst();
    }

    private Map<String, String> pairs(String name) throws OfflineException {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : all(name)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new OfflineException("--" + name + "=" + pair + " is not NAME=VALUE");
            }
            pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return pairs;
    }
}
