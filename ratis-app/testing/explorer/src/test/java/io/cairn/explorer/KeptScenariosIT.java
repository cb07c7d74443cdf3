package io.cairn.explorer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Checkout;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the scenarios that once exposed a fault, several at a time because each spends most of its time waiting. */
@Execution(ExecutionMode.CONCURRENT)
class KeptScenariosIT {
    static Stream<Path> files() {
        return Directories.files(Checkout.ROOT.resolve("ratis-app/testing/explorer/src/test/resources/scenarios"))
                .stream()
                .sorted();
    }

    @ParameterizedTest
    @MethodSource("files")
    void shouldKeepEveryGuarantee(Path file) throws IOException {
        ScenarioRun run = ScenarioRun.of(Scenario.read(file), new PortBlock());
        assertTrue(run.passed(), () -> run.text() + run.log());
    }
}
