package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Etcdctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Runs the real etcdctl against a real etcd and against Cairn, one member each. In a command line, {@code $MEMBER} is
 * that member's id, {@code $URL} its peer URL, {@code $ADDED} the id of the most recently added member, and
 * {@code $LEASE} a lease id.
 */
final class EtcdctlPair implements AutoCloseable {
    /** Columns of the member list. The lease list has only the first. */
    private static final int ID = 0;

    private static final int PEER_URL = 3;

    private static final Predicate<String> STARTED = row -> row.contains(", started, ");
    private static final Predicate<String> UNSTARTED = row -> row.contains(", unstarted, ");
    private static final Predicate<String> LEASE = row -> row.matches("[0-9a-f]{16}");

    private final EtcdMember etcd;
    private final CairnPeers cairn;
    private final Etcdctl withEtcd;
    private final Etcdctl withCairn;
    private final Map<Etcdctl, String> added = new HashMap<>();

    EtcdctlPair(Path directory) throws IOException {
        etcd = new EtcdMember(directory);
        cairn = new CairnPeers(1, directory);
        withEtcd = new Etcdctl(etcd.endpoint().address(), Files.createDirectory(directory.resolve("with-etcd")));
        withCairn = new Etcdctl(cairn.endpoint(1).address(), Files.createDirectory(directory.resolve("with-cairn")));
    }

    Etcdctl withEtcd() {
        return withEtcd;
    }

    Etcdctl withCairn() {
        return withCairn;
    }

    ComparedServer etcd() {
        return etcd.endpoint();
    }

    ComparedServer cairn() {
        return cairn.endpoint(1);
    }

    /** Runs the line against both servers. */
    void assertSame(String line) throws IOException, InterruptedException {
        assertSame(new EtcdctlCommand(line, ""));
    }

    /** Runs the command against both servers. */
    void assertSame(EtcdctlCommand command) throws IOException, InterruptedException {
        assertEquals(EtcdctlText.of(run(withEtcd, command)), EtcdctlText.of(run(withCairn, command)), command.line());
    }

    private Etcdctl.Run run(Etcdctl etcdctl, EtcdctlCommand command) throws IOException, InterruptedException {
        String line = command.line();
        if (line.contains("$MEMBER")) {
            line = line.replace("$MEMBER", present(cell(etcdctl, "member list", STARTED, ID)));
        }
        if (line.contains("$URL")) {
            line = line.replace("$URL", present(cell(etcdctl, "member list", STARTED, PEER_URL)));
        }
        if (line.contains("$ADDED")) {
            cell(etcdctl, "member list", UNSTARTED, ID).ifPresent(id -> added.put(etcdctl, id));
            line = line.replace("$ADDED", present(Optional.ofNullable(added.get(etcdctl))));
        }
        if (line.contains("$LEASE")) {
            line = line.replace("$LEASE", present(cell(etcdctl, "lease list", LEASE, ID)));
        }
        return etcdctl.run(Etcdctl.words(line), command.input());
    }

    /**
     * Fails if the cell is missing. With an empty id, both runs would print the same error and the comparison would
     * pass.
     */
    private static String present(Optional<String> cell) {
        return cell.orElseThrow(() -> new AssertionError("nothing to put into the line"));
    }

    /** A cell of the first matching row. */
    private static Optional<String> cell(Etcdctl etcdctl, String list, Predicate<String> row, int column)
            throws IOException, InterruptedException {
        return etcdctl.run(List.of(list.split(" ")), "")
                .out()
                .lines()
                .filter(row)
                .findFirst()
                .map(found -> found.split(", ")[column]);
    }

    @Override
    public void close() {
        cairn.close();
        etcd.close();
    }
}
