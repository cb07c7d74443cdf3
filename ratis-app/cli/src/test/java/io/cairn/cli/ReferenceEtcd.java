package io.cairn.cli;

import io.cairn.testkit.Etcdctl;
import io.cairn.testkit.RealEtcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A real etcd, and the etcdctl whose output the command line is compared with. */
final class ReferenceEtcd implements AutoCloseable {
    private final RealEtcd etcd;
    private final Etcdctl etcdctl;

    ReferenceEtcd(Path directory) {
        etcd = new RealEtcd(directory);
        etcdctl = new Etcdctl(endpoint(), directory);
    }

    String endpoint() {
        return etcd.address().host() + ":" + etcd.address().clientPort();
    }

    CommandLineRun etcdctl(String input, String... args) throws IOException, InterruptedException {
        return asText(etcdctl.run(List.of(args), input));
    }

    /** The output of a non-terminating command within the given time. */
    CommandLineRun interrupted(Duration after, String... args) throws IOException, InterruptedException {
        return asText(etcdctl.runFor(after, List.of(args)));
    }

    private static CommandLineRun asText(Etcdctl.Run run) {
        return new CommandLineRun(run.exitCode(), asText(run.out()), asText(run.err()));
    }

    private static String asText(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        etcd.close();
    }
}
