package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.testkit.Await;
import io.cairn.testkit.RequiresEtcd;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs locks and elections through both cairn and etcdctl on one real etcd, and checks the output and queue order. */
@RequiresEtcd
class LockQueueIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    static Path dir;

    private static ReferenceEtcd etcd;

    @BeforeAll
    static void startEtcd() throws IOException, InterruptedException {
        etcd = new ReferenceEtcd(dir);
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
    }

    /** A non-terminating command on its own thread. */
    private static final class Endless {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final Thread thread;
        private volatile int exitCode = -1;

        Endless(String... args) {
            PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
            Console console = new Console(new ByteArrayInputStream(new byte[0]), printed, printed);
            thread = new Thread(() -> exitCode = Cairn.run(console, withEndpoint(args)));
            thread.start();
        }

        String out() {
            return withoutLease(out.toString(StandardCharsets.UTF_8));
        }

        boolean ended() {
            return exitCode >= 0;
        }

        void interrupt() throws InterruptedException {
            thread.interrupt();
            thread.join(TIMEOUT.toMillis());
            assertTrue(ended(), "ends when it is interrupted");
        }
    }

    private static String[] withEndpoint(String... args) {
        return Stream.concat(Stream.of("--endpoints=" + etcd.endpoint()), Stream.of(args))
                .toArray(String[]::new);
    }

    private static String withoutLease(String out) {
        return out.replaceAll("/[0-9a-f]{6,16}\\b", "/LEASE").replaceAll("\\b[0-9a-f]{6,16}\"", "ID\"");
    }

    /** The number of contenders for this name. */
    private static long queue(String name) throws IOException, InterruptedException {
        return etcd.etcdctl("", "get", name + "/", "--prefix", "--keys-only")
                .out()
                .lines()
                .filter(line -> !line.isEmpty())
                .count();
    }

    private static void compare(String... args) throws Exception {
        CommandLineRun theirs = etcd.etcdctl("", args);
        CommandLineRun ours = CommandLineRun.of(withEndpoint(args));
        assertEquals(withoutLease(theirs.out()), withoutLease(ours.out()), String.join(" ", args));
        assertEquals(errorLine(theirs.err()), errorLine(ours.err()));
        assertEquals(theirs.exitCode(), ours.exitCode());
    }

    private static String errorLine(String err) {
        return err.lines()
                .filter(line -> line.startsWith("Error: "))
                .findFirst()
                .orElse("");
    }

    private static String lockWithEtcdctl() {
        try {
            return etcd.etcdctl("", "lock", "q", "echo", "theirs").out();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldRejectAsEtcdctlDoes() throws Exception {
        for (String command : List.of("lock", "elect", "elect e", "elect e a b")) {
            compare(command.split(" "));
        }
    }

    @Test
    void shouldRunACommandUnderALockAsEtcdctlDoes() throws Exception {
        for (String command : List.of("lock l true", "lock l false")) {
            compare(command.split(" "));
            assertEquals(0, queue("l"), "it has left: " + command);
        }
    }

    @Test
    void shouldWaitForItsTurnBeforeAndBehindEtcdctl() throws Exception {
        Endless holder = new Endless("lock", "q");
        Await.until("it has the lock", () -> holder.out().equals("q/LEASE\n\n"));
        Path mine = dir.resolve("mine");
        Endless waiter = new Endless("lock", "q", "touch", mine.toString());
        Await.until("the other one queues", () -> queue("q") == 2);
        assertFalse(waiter.ended());
        holder.interrupt();
        assertEquals(ExitCode.INTERRUPTED, holder.exitCode);
        Await.until("it is the other one's turn", waiter::ended);
        assertTrue(Files.exists(mine));
        assertEquals(0, queue("q"));

        Endless again = new Endless("lock", "q");
        Await.until("it has the lock again", () -> again.out().equals("q/LEASE\n\n"));
        CompletableFuture<String> theirs = CompletableFuture.supplyAsync(LockQueueIT::lockWithEtcdctl);
        again.interrupt();
        assertEquals("theirs\n", theirs.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void shouldElectInOrderAndNotifyObservers() throws Exception {
        Endless first = new Endless("elect", "e", "one");
        Await.until("the first leads", () -> first.out().equals("e/LEASE\none\n"));
        Endless listener = new Endless("elect", "-l", "e");
        Await.until("the listener is told", () -> listener.out().equals("e/LEASE\none\n"));
        Endless second = new Endless("elect", "e", "two", "-w", "json");
        Await.until("the second queues", () -> queue("e") == 2);
        assertEquals("", second.out());
        first.interrupt();
        Await.until("the second leads", () -> second.out().contains("\"value\":\"dHdv\""));
        Await.until("the listener is told", () -> listener.out().equals("e/LEASE\none\ne/LEASE\ntwo\n"));
        second.interrupt();
        listener.interrupt();
        assertEquals(0, queue("e"));
    }
}
