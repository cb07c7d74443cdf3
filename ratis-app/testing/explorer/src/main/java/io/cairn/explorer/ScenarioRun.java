package io.cairn.explorer;

import io.cairn.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scenario that has run.
 *
 * @param text the scenario, with skipped steps and violations as comments
 * @param log the logging output of all the scenario's peers
 */
record ScenarioRun(Scenario scenario, Observations observations, String text, String log) {
    private static final Logger LOG = LoggerFactory.getLogger(ScenarioRun.class);

    /** An in-memory file system. An fsync costs nothing there, and the explorer simulates torn writes itself. */
    private static final Path MEMORY = Path.of("/dev/shm");

    /**
     * The free space that the in-memory file system needs in order to be used. It is enough for the preallocated Raft
     * logs of a few clusters. A container's default of 64 MiB is too little.
     */
    private static final long MEMORY_BYTES_MIN = 2L << 30;

    /** Runs the scenario on a new cluster, and blocks until it has finished. */
    static ScenarioRun of(Scenario scenario, PortBlock ports) throws IOException {
        ScenarioLog log = ScenarioLog.begin();
        Observations observations = new Observations();
        Map<Integer, String> comments = new HashMap<>();
        Path directory = MEMORY.toFile().getUsableSpace() >= MEMORY_BYTES_MIN
                ? Files.createTempDirectory(MEMORY, "cairn-explorer")
                : Files.createTempDirectory("cairn-explorer");
        try (ExploredCluster cluster =
                new ExploredCluster(directory, ports, scenario.electionTimeout(), observations)) {
            run(scenario, new Interpreter(cluster, observations), observations, comments);
        } catch (PeerMonitor.Violated recorded) {
            LOG.info("violated: {}", observations.violations());
        } catch (IOException | RuntimeException | AssertionError e) {
            LOG.error("the scenario was aborted", e);
            observations.violation("aborted by an exception: " + e);
        } finally {
            Directories.delete(directory);
        }
        String violations = observations.violations().stream()
                .map(violation -> "# " + violation.replace('\n', ' ') + "\n")
                .collect(Collectors.joining());
        return new ScenarioRun(scenario, observations, scenario.text(comments) + violations, log.text());
    }

    private static void run(
            Scenario scenario, Interpreter interpreter, Observations observations, Map<Integer, String> comments)
            throws IOException {
        interpreter.begin(scenario.voters());
        for (int i = 0; i < scenario.steps().size(); i++) {
            Step step = scenario.steps().get(i);
            LOG.info("==== {}", step);
            comments.put(i, "failed here");
            try {
                interpreter.run(step);
                comments.remove(i);
                observations.count("step " + step.verb());
            } catch (Refused refused) {
                comments.put(i, "refused: " + refused.getMessage());
                observations.count("refused " + step.verb() + ": " + refused.getMessage());
            }
        }
        LOG.info("==== the end");
        interpreter.end();
    }

    boolean passed() {
        return observations.violations().isEmpty();
    }
}
