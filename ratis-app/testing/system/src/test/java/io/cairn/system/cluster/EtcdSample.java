package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Etcdctl;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.ServerAddress;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Users, a lease and keys that the migration tests write to one system and expect in the other, both through etcdctl. */
final class EtcdSample {
    static final String ROOT = "--user=root:secret ";
    private static final String ALICE = "--user=alice:secret ";

    private final Path directory;
    private String lease = "";

    EtcdSample(Path directory) {
        this.directory = directory;
    }

    /** Writes the sample and enables authentication. */
    void write(ServerAddress server) throws IOException, InterruptedException {
        for (String line : List.of(
                "user add root:secret",
                "role add root",
                "user grant-role root root",
                "user add alice:secret",
                "role add app",
                "role grant-permission app --prefix=true readwrite /app/",
                "user grant-role alice app",
                "put /app/greeting hi",
                "put /app/greeting hello",
                "put gone soon",
                "del gone",
                "auth enable")) {
            ok(server, line);
        }
        lease = grant(server, 6000);
        ok(server, ROOT + "put leased yes --lease=" + lease);
    }

    void assertPresent(ServerAddress server) throws IOException, InterruptedException {
        assertThat(ok(server, ALICE + "get /app/greeting")).contains("hello");
        assertThat(run(server, ALICE + "get leased", "").err()).contains("permission denied");
        assertThat(run(server, "get leased", "").err()).contains("user name is empty");
        assertThat(has(server, "gone")).isFalse();
        assertThat(ok(server, ROOT + "lease timetolive --keys " + lease))
                .contains("TTL(6000s)", "attached keys([leased])");
    }

    /** Returns the ID of a new lease. */
    String grant(ServerAddress server, int ttlSeconds) throws IOException, InterruptedException {
        return OperatorShell.find(ok(server, ROOT + "lease grant " + ttlSeconds), "lease (\\w+)");
    }

    boolean has(ServerAddress server, String key) throws IOException, InterruptedException {
        return !ok(server, ROOT + "get --keys-only " + key).isBlank();
    }

    long revision(ServerAddress server) throws IOException, InterruptedException {
        return Long.parseLong(OperatorShell.find(ok(server, ROOT + "get none -w fields"), "^\"Revision\" : (\\d+)"));
    }

    /** Returns all keys with their values, revisions, versions and leases. */
    String contents(ServerAddress server) throws IOException, InterruptedException {
        String fields = ok(server, ROOT + "get \"\" --prefix -w fields");
        return fields.substring(fields.indexOf("\"Key\""));
    }

    long hash(ServerAddress server) throws IOException, InterruptedException {
        return hashIn(ok(server, ROOT + "endpoint hashkv -w json"));
    }

    static long hashIn(String json) {
        return Long.parseLong(OperatorShell.find(json, "\"hash\":(\\d+)"));
    }

    /** Returns the standard output of an etcdctl command that must succeed. */
    String ok(ServerAddress server, String line) throws IOException, InterruptedException {
        Etcdctl.Run run = run(server, line, "");
        assertThat(run.exitCode()).as("etcdctl %s%n%s", line, run.err()).isZero();
        return run.out();
    }

    Etcdctl.Run run(ServerAddress server, String line, String input) throws IOException, InterruptedException {
        return new Etcdctl(server.clientUrl(), directory).run(Etcdctl.words(line), input);
    }

    /** Starts an etcdctl command that runs until the caller closes it. */
    OperatorShell.Job start(ServerAddress server, String line) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                RealEtcd.binary("etcdctl").toString(), "--endpoints=" + server.clientUrl(), "--dial-timeout=1m"));
        command.addAll(Etcdctl.words(line));
        OperatorShell.Job job =
                new OperatorShell.Job(new ChildProcess("etcdctl"), Files.createTempFile(directory, "etcdctl", ".out"));
        job.process().start(new ProcessBuilder(command), job.file());
        return job;
    }

    /** Returns the output of an etcdutl command that must succeed. */
    String etcdutl(String line) {
        Shell.Result result = Shell.tryRun("cd '" + directory + "' && " + RealEtcd.binary("etcdutl") + " " + line);
        assertThat(result.succeeded()).as(result::output).isTrue();
        return result.output();
    }
}
