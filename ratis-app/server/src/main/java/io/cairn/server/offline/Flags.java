package io.cairn.server.offline;

import io.cairn.log.bootstrap.RestoredData;
import io.cairn.server.offline.NewMembers.Wanted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Arguments from the CLI, which has already validated them: {@code --name=value}, some repeatable. */
public final class Flags {
    private final Map<String, List<String>> flags = new LinkedHashMap<>();

    /** @param args arguments other than flags are ignored */
    public Flags(String[] args) {
        for (String arg : args) {
            int equals = arg.indexOf('=');
            if (arg.startsWith("--") && equals > 0) {
                flags.computeIfAbsent(arg.substring(2, equals), name -> new ArrayList<>())
                        .add(arg.substring(equals + 1));
            }
        }
    }

    public List<String> all(String name) {
        return flags.getOrDefault(name, List.of());
    }

    public String one(String name) throws Failure {
        List<String> values = all(name);
        if (values.size() != 1) {
            throw new Failure("--" + name + " must be given once");
        }
        return values.get(0);
    }

    /** The members of the new cluster and their data directories. */
    public Wanted wanted() throws Failure {
        Map<String, Path> directories = new LinkedHashMap<>();
        pairs("member").forEach((name, directory) -> directories.put(name, Path.of(directory)));
        RestoredData.Options options = new RestoredData.Options(
                new TreeMap<>(pairs("peer")), number("bump"), Boolean.parseBoolean(one("compact")));
        return new Wanted(directories, one("token"), options, number("highest").orElse(0));
    }

    private OptionalLong number(String name) {
        return all(name).stream().mapToLong(Long::parseLong).findFirst();
    }

    private Map<String, String> pairs(String name) throws Failure {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : all(name)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new Failure("--" + name + "=" + pair + " is not NAME=VALUE");
            }
            pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return pairs;
    }
}
