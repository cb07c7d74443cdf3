package io.cairn.conformance;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Base for tests that run the real etcdctl against both servers. The servers are shared within a test class. */
abstract class WithEtcdctl {
    @TempDir
    static Path directory;

    static EtcdctlPair both;

    @BeforeAll
    static void start() throws IOException {
        both = new EtcdctlPair(directory);
    }

    @AfterAll
    static void stop() {
        both.close();
    }
}
