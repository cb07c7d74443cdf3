package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.DirectoryReset;
import io.cairn.consensus.directory.FirstStart;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.ServerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a peer's first startup. FromEtcdIT covers the import command with the data directory of a real etcd. */
class FirstStartIT {
    private final ServerAddress place = ServerAddress.onLoopback();

    @TempDir
    Path data;

    private PeerConfig config(String otherMembers) throws Exception {
        List<String> flags = new ArrayList<>(place.flags());
        flags.addAll(List.of("--data-dir=" + data, "--initial-cluster=n1=" + place.peerUrl() + otherMembers));
        return PeerConfigReader.read(flags.toArray(String[]::new), Map.of(), warning -> {});
    }

    private static String refusal(PeerConfig config) {
        return assertThrows(
                        StartRefusedException.class,
                        () -> Peer.start(config, (what, cause) -> {}).close())
                .getMessage();
    }

    @Test
    void shouldLeaveADirectoryOfEtcdUntouchedAndReportHowToImportIt() throws Exception {
        Files.createDirectories(data.resolve("member/wal"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));

        String why = refusal(config(""));

        assertTrue(why.contains("`cairn import etcd " + data + " --data-dir=NEW-DIR --name=n1 "), why);
        assertEquals(List.of("member"), List.of(data.toFile().list()));
        assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(data)));
    }

    /** The first member of a cluster that has grown still has the flags with which it bootstrapped the cluster. */
    @Test
    void shouldNotBootstrapAnEmptyClusterAfterAReset() throws Exception {
        DataDirectory.open(data, "n1", "t").close();
        DirectoryReset.run(data, 1);

        assertTrue(refusal(config("")).contains("would bootstrap a new, empty cluster"));
        FirstStart.check(config(",n2=http://127.0.0.1:1").consensus());
    }
}
