package io.cairn.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Readability rules for the sources of all modules. */
class TidyTest {
    /** Names that do not describe a class's purpose. */
    private static final Pattern EMPTY_NAME = Pattern.compile(".*(Impl|Utils?|Manager|Helper)\\.java");

    private static final Pattern LEFT_OVER = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");

    /** Paths specific to the author's machine. */
    private static final Pattern MACHINE = Pattern.compile("\"/(work|root|home|tmp)/");

    /** Matches a fixed-length sleep. Await.pause() without an argument is allowed as a load generator's backoff. */
    private static final Pattern SLEEP =
            Pattern.compile("(\\bThread|[A-Z]*SECONDS|MINUTES)\\.sleep\\(|LockSupport\\.park|Await\\.pause\\((?!\\))");

    /** The ways in which tests start a server. */
    private static final Pattern SERVER =
            Pattern.compile("\\b(Ports\\.free|ServerAddress|ServerSocket|NettyServerBuilder|TestServer"
                    + "|FakeServer|FakeCairn|FakeEtcd|LocalPeer|PeerProcess|CairnCluster|CairnTest)\\b");

    /** The tests whose subject is the passing of real time, and why. All others wait with Await or simulate time. */
    private static final Map<String, String> MAY_SLEEP = Map.of(
            "ClientProtocolsIT.java",
            "a client sends its request one byte at a time",
            "DelayingPortIT.java",
            "a message must overtake one that was sent clearly before it",
            "EtcdctlIT.java",
            "etcdctl does not signal that its watch has started",
            "GatewayIT.java",
            "clients read slowly or not at all",
            "LeaseIT.java",
            "leases age on real peers between renewals and leader changes",
            "PeerPortIT.java",
            "an event loop stays busy while the port closes",
            "PingRulesIT.java",
            "gRPC measures the time between pings with its own clock",
            "RequestBudgetIT.java",
            "requests wait for longer than the stall timeout",
            "StandbyIT.java",
            "a client looks for new members at fixed intervals",
            "WakeupTest.java",
            "parking threads is what it tests");

    /** The quick tier runs the classes named *Test. One that needs a port belongs to a later tier, and is named *IT. */
    @Test
    void shouldStartNoServerInTheQuickTier() throws IOException {
        assertEquals(
                List.of("ThreePeersTest.java"),
                having(
                        sources("src/test", "Test.java"),
                        f -> !f.endsWith("TidyTest.java") && lines(f).stream().anyMatch(SERVER.asPredicate())));
    }

    @Test
    void shouldSleepOnlyInTestsOfRealTime() throws IOException {
        List<String> sleeping = having(
                sources("src/test"),
                f -> lines(f).stream().anyMatch(l -> SLEEP.matcher(l).find()));
        assertEquals(new TreeSet<>(MAY_SLEEP.keySet()), new TreeSet<>(sleeping));
    }

    @Test
    void shouldGiveClassesDescriptiveNames() throws IOException {
        assertEquals(
                List.of(),
                having(
                        sources("src"),
                        f -> EMPTY_NAME.matcher(f.getFileName().toString()).matches()));
    }

    @Test
    void shouldLeaveNothingForLater() throws IOException {
        assertEquals(
                List.of(),
                having(
                        sources("src"),
                        f -> lines(f).stream()
                                .anyMatch(l -> LEFT_OVER.matcher(l).find())));
    }

    @Test
    void shouldNameNoPathOfOneHost() throws IOException {
        assertEquals(
                List.of(),
                having(
                        sources("src/main"),
                        f -> lines(f).stream().anyMatch(l -> MACHINE.matcher(l).find())));
    }

    @Test
    void shouldMarkEveryPackageAsNullMarked() throws IOException {
        List<Path> without = new ArrayList<>();
        for (Path file : sources("src/main/java")) {
            Path info = file.resolveSibling("package-info.java");
            if (!Files.exists(info) || lines(info).stream().noneMatch("@NullMarked"::equals)) {
                without.add(file);
            }
        }
        assertEquals(List.of(), without);
    }

    /** The test kit's {@code Directories} is exempt, because the test kit cannot depend on cairn-common. */
    @Test
    void shouldSyncRenameAndDeleteTreesOnlyInDurableFiles() throws IOException {
        Pattern byHand =
                Pattern.compile("\\.force\\(|getFD\\(|OpenOption.D?SYNC|ATOMIC_MOVE|sorted\\(Comparator.reverseOrder");
        assertEquals(
                Set.of("DurableFiles.java", "Directories.java"),
                Set.copyOf(
                        having(sources("src/main/java"), f -> lines(f).stream().anyMatch(byHand.asPredicate()))));
    }

    private interface Rule {
        boolean isBrokenBy(Path file);
    }

    private static List<String> having(List<Path> files, Rule rule) {
        return files.stream()
                .filter(rule::isBrokenBy)
                .map(f -> f.getFileName().toString())
                .toList();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> sources(String below) throws IOException {
        return sources(below, ".java");
    }

    /** The files of all modules that are below this directory and have one of the suffixes. */
    static List<Path> sources(String below, String... suffixes) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String module : modules()) {
            Path directory = Checkout.ROOT.resolve(module).resolve(below);
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.walk(directory)) {
                    files.filter(f -> Stream.of(suffixes).anyMatch(f.toString()::endsWith))
                            .forEach(found::add);
                }
            }
        }
        assertTrue(found.size() > 100, "looked in the wrong place: " + found.size() + " files");
        return found;
    }

    private static List<String> modules() throws IOException {
        Stream<String> inApp = Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(Checkout.ROOT.resolve("ratis-app/pom.xml")))
                .results()
                .map(module -> "ratis-app/" + module.group(1));
        return Stream.concat(Stream.of("statemachine/api", "statemachine/json", "statemachine/store"), inApp)
                .toList();
    }
}
